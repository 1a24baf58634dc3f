import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { logStreamMessage } from '@signaldb/protocol';
import { threadScheduler } from '@signaldb/runtime/scheduler';
import { until } from '@signaldb/runtime/testing/until';
import type { WriterConfig } from '../config.ts';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { Overload } from './overload.ts';

it('postpones work for ten minutes at most, and then for as long as it has been calm', () => {
  let nowMs = 0;
  const overload = new Overload(
    () => nowMs,
    () => ({ ms: 1000, busyMs: 500, waitedMs: 500 }),
  );
  /** Returns in how many of some seconds work was postponed. */
  function pass(seconds: number, isOverloaded: boolean) {
    let postponed = 0;
    for (let i = 0; i < seconds; i++, nowMs += 1000) {
      if (isOverloaded) overload.report();
      if (overload.postponesWork) postponed++;
    }
    return postponed;
  }
  expect([pass(60, false), pass(60, true), pass(600, false)]).toEqual([0, 60, 9]);
  expect([pass(3600, true), pass(109, false), pass(3600, true)]).toEqual([600, 0, 100]);
});

it('postpones nothing while the thread gets a core when it wants one', () => {
  const periods = [...Array(10).fill(100), 300, ...Array(10).fill(400)];
  const overload = new Overload(
    () => 0,
    () => ({ ms: 1000, busyMs: 600, waitedMs: periods.shift() }),
    4,
  );
  const afterReports = (count: number) => {
    for (let i = 0; i < count; i++) overload.report();
    return overload.postponesWork;
  };
  expect([afterReports(10), afterReports(1), afterReports(10)]).toEqual([false, false, true]);
});

it('postpones work without any wait if there is no core for it', () => {
  const overload = new Overload(
    () => 0,
    () => ({ ms: 1000, busyMs: 1000, waitedMs: 0 }),
    3,
  );
  overload.report();
  expect(overload.postponesWork).toBe(true);
});

describe('in an overload, a writer that is short of cores', () => {
  let harness: Harness;
  afterEach(() => {
    jest.restoreAllMocks();
    return harness.close();
  });
  const files = async () => (await harness.files('default', 'traces')).length;

  /** Commits two small files. */
  async function start(config: Partial<WriterConfig>) {
    jest.spyOn(threadScheduler.host, 'idleMs').mockReturnValue(0);
    jest.spyOn(threadScheduler.host, 'busyMs').mockReturnValue(0);
    harness = await openHarness({ now: timeOfSpans });
    const { client, writer, metrics } = await harness.start({ compactFilesMin: 2, ...config });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const report = (throughLsn = 2) =>
      stream.raw({ appMetadata: logStreamMessage.encode({ kind: 'through', throughLsn, isOverloaded: true }) });
    for (const lsn of [1, 2]) {
      stream.send(spansOf([lsn]));
      report(lsn);
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
    }
    return { writer, metrics, report };
  }

  it('compacts only if an operator asks for it, and says that it is behind', async () => {
    const { writer, metrics, report } = await start({ maintenanceIntervalMs: 20 });
    await until(async () => {
      report();
      return /behind_seconds{table="traces",step="compaction"} [1-9]/.test(await metrics.registry.metrics());
    }, 'compaction has been behind for a second');
    expect(await files()).toBe(2);
    await writer.maintain();
    expect(await files()).toBe(1);
  });

  it('compacts at its end, without waiting for the next round', async () => {
    const postpones = jest.spyOn(Overload.prototype, 'postponesWork', 'get');
    await start({ maintenanceIntervalMs: 1_000_000 });
    await until(() => postpones.mock.results.some(({ value }) => value), 'maintenance has seen the overload');
    postpones.mockReturnValue(false);
    await until(async () => (await files()) === 1, 'the files are compacted');
  });
});
