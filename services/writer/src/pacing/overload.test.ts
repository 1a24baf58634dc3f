import { expect, it } from '@jest/globals';
import { logStreamMessage } from '@signaldb/protocol';
import { until } from '@signaldb/runtime/testing/until';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { openHarness } from '../testing/harness.ts';
import { Overload } from './overload.ts';

it('postpones work for ten minutes at most, and then for as long as it has been calm', () => {
  let nowMs = 0;
  const overload = new Overload(() => nowMs);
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

it('compacts in an overload only if an operator asks for it, and says that it is behind', async () => {
  const harness = await openHarness({ now: timeOfSpans });
  try {
    const { client, writer, metrics } = await harness.start({ compactFilesMin: 2, maintenanceIntervalMs: 20 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    for (const lsn of [1, 2]) {
      stream.send(spansOf([lsn]));
      stream.raw({ appMetadata: logStreamMessage.encode({ kind: 'through', throughLsn: lsn, isOverloaded: true }) });
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
    }
    const isBehind = async () =>
      /behind_seconds{table="traces",step="compaction"} [1-9]/.test(await metrics.registry.metrics());
    await until(isBehind, 'compaction has been behind for a second');
    expect(await harness.files('default', 'traces')).toHaveLength(2);
    await writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(1);
  } finally {
    await harness.close();
  }
});
