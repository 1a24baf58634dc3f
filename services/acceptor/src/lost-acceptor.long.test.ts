import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import type { LogEntry } from '@signaldb/protocol';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness, type Harness } from './testing/harness.ts';

/**
 * An acceptor may disappear at any moment. So the control plane always has to know which rows would then be missing.
 */
describe('an acceptor that may be lost', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await createHarness('sockets');
  });
  afterEach(() => harness.close());

  const record = (): LogEntry => harness.controlPlane.state.logs[0]!;
  const tables = () =>
    record()
      .behind?.tables?.map(({ tenant, table }) => `${tenant}/${table}`)
      .sort();

  it('acknowledges what the writer has received, while its log is in sync', async () => {
    const { writer } = await harness.startWriter();
    const acceptor = await harness.start({ writerWaitMsMax: 60_000, batchAgeMsMax: 60_000 });
    await until(() => writer.streams === 1, 'the stream is open');
    for (let i = 1; i <= 20; i++) {
      await acceptor.otlp.traces([`s${i}`]);
      expect(writer.throughLsn).toBeGreaterThanOrEqual(i);
      expect(record().behind).toBeNull();
    }
  });

  it('names the tables of which its disk alone has rows before it acknowledges them', async () => {
    const acceptor = await harness.start({ writerWaitMsMax: 50 });
    expect(record()).toMatchObject({ drained: true, behind: null });
    await acceptor.otlp.traces(['s1', 's2']);
    expect(record()).toMatchObject({ drained: false, behind: { rows: 2 } });
    expect(tables()).toEqual(['default/traces']);
    await acceptor.otlp.traces(['s3'], { 'x-scope-orgid': 'team-a' });
    expect(tables()).toEqual(['default/traces', 'team-a/traces']);
    const { writer } = await harness.startWriter();
    await until(() => writer.rows.length === 3 && record().behind === null, 'the log is in sync again');
  });

  it('rejects writes that neither a writer nor the control plane would know of, until one of them is back', async () => {
    const acceptor = await harness.start({ writerWaitMsMax: 50 });
    await acceptor.otlp.traces(['s1']);
    harness.controlPlane.isAway = true;
    await acceptor.otlp.traces(['s2']); // of a table that is on record
    await expect(acceptor.otlp.traces(['s3'], { 'x-scope-orgid': 'team-a' })).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: expect.stringContaining('neither a writer nor the control plane'),
    });
    harness.controlPlane.isAway = false;
    await until(
      () =>
        acceptor.otlp.traces(['s4'], { 'x-scope-orgid': 'team-a' }).then(
          () => true,
          () => false,
        ),
      'it accepts again',
    );
    expect(tables()).toContain('team-a/traces');
  });

  it('is behind with what was not committed when the log goes to another writer', async () => {
    const one = await harness.startWriter();
    one.writer.holdCommits = true;
    const acceptor = await harness.start({ writerWaitMsMax: 50 });
    await acceptor.otlp.traces(['s1']);
    await until(() => record().behind === null && record().epoch > 0, 'the log is in sync');
    await one.stop();
    const seen: unknown[] = [];
    const { assignLog } = harness.controlPlane;
    harness.controlPlane.assignLog = (request) => {
      seen.push(request.behind?.tables);
      return assignLog(request);
    };
    await harness.startWriter(undefined, 'writer-2');
    await until(
      () => record().writerId === 'writer-2' && record().behind === null,
      'the log is in sync with the other',
    );
    expect(seen[0]).toEqual([{ tenant: 'default', table: 'traces' }]);
  });

  it('goes on above all numbers it ever used when its directory was restored from an older copy', async () => {
    const { writer } = await harness.startWriter();
    const first = await harness.start();
    await first.otlp.traces(['s1']);
    await first.close();
    const wal = join(harness.dir, 'wal');
    await cp(wal, join(harness.dir, 'copy'), { recursive: true });
    const second = await harness.start();
    for (let i = 2; i <= 20; i++) await second.otlp.traces([`s${i}`]);
    await until(() => writer.rows.length === 20, 'all is committed');
    await second.close();
    await rm(wal, { recursive: true });
    await cp(join(harness.dir, 'copy'), wal, { recursive: true });
    const third = await harness.start();
    await third.otlp.traces(['s21']);
    await until(() => writer.rows.length === 21, 'the new row is committed');
    expect(new Set(writer.rows.map(({ name }) => name)).size).toBe(21);
  });

  it('tells the writer which rows it has lost, also if it was started again before a writer was there', async () => {
    const first = await harness.start({ writerWaitMsMax: 50 });
    await first.otlp.traces(['s1']);
    await first.close();
    const wal = join(harness.dir, 'wal');
    await cp(wal, join(harness.dir, 'copy'), { recursive: true });
    const second = await harness.start({ writerWaitMsMax: 50 });
    await second.otlp.traces(['lost']);
    await second.close();
    await rm(wal, { recursive: true });
    await cp(join(harness.dir, 'copy'), wal, { recursive: true });
    for (const name of ['s2', 's3']) {
      const restored = await harness.start({ writerWaitMsMax: 50 });
      await restored.otlp.traces([name]);
      await restored.close();
    }
    const { writer } = await harness.startWriter();
    await harness.start();
    await until(() => writer.rows.length === 3, 'all is committed');
    // Each start skips LSNs, so the lost LSNs are all those between the rows.
    const [s1, s2, s3] = writer.rows.map(({ lsn }) => lsn) as [number, number, number];
    expect(writer.messages[0]).toMatchObject({
      lostLsns: [
        [s1 + 1, s2 - 1],
        [s2 + 1, s3 - 1],
        [s3 + 1, expect.any(Number)],
      ],
    });
  });
});
