import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { barrier, callAction, type LogEntry } from '@signaldb/protocol';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness, type Harness, type RunningAcceptor } from '../testing/harness.ts';

describe('copies of an acceptor’s log', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await createHarness('sockets');
  });
  afterEach(() => harness.close());

  const settings = { copyWaitMsMax: 2000, recoverAfterMs: 100, writerWaitMsMax: 100 };
  const start = (name: string, more = {}) => harness.start({ ...settings, ...more }, undefined, name);
  const record = (logId: string): LogEntry | undefined =>
    harness.controlPlane.state.logs.find((log) => log.logId === logId);
  /** Waits until a log is completely committed. Its former acceptor still runs here, and may take it back at once. */
  const committed = async (logId: string): Promise<void> => {
    const signal = AbortSignal.timeout(10_000);
    for await (const { logs } of harness.controlPlane.watch(signal))
      if (logs.find((log) => log.logId === logId)!.drained) return;
    throw new Error(`log ${logId} was not committed in time`);
  };
  const holdersOf = ({ logId }: RunningAcceptor) => record(logId)?.copies?.holders ?? [];

  it('are on other acceptors before a write is acknowledged as replicated', async () => {
    await harness.startWriter();
    const [one, two, three] = await Promise.all(
      ['1', '2', '3'].map((name) => start(name, { durability: 'replicated' })),
    );
    await until(() => [one!, two!, three!].every((each) => holdersOf(each).length === 2), 'every log has two copies');
    expect(holdersOf(one!)).not.toContain(`acceptor-${one!.logId}`);
    await one!.otlp.traces(['s1']);
  });

  it('are refused to those who need them, where there is no other acceptor', async () => {
    await harness.startWriter();
    const acceptor = await start('1', { durability: 'replicated' });
    await expect(acceptor.otlp.traces(['s1'])).rejects.toMatchObject({
      details: expect.stringContaining('start another acceptor, or use durability "disk"'),
    });
  });

  it('go on in a holder without space as soon as rows are committed', async () => {
    const { writer } = await harness.startWriter();
    writer.holdCommits = true;
    const more = { durability: 'replicated', copyWaitMsMax: 60_000, logSegmentBytesMax: 16_000 } as const;
    const acceptor = await start('1', more);
    await start('2', { copiesBytesMax: 50_000 });
    await until(() => holdersOf(acceptor).length === 1, 'the log has a copy');
    const names = Array.from({ length: 50 }, () => randomBytes(3000).toString('base64'));
    const areAccepted = Promise.all(names.map((name) => acceptor.otlp.traces([name]))).then(() => true);
    expect(await Promise.race([areAccepted, pause(300, false)])).toBe(false);
    writer.holdCommits = false;
    expect(await areAccepted).toBe(true);
  });

  it('get the rows of a lost acceptor to a writer that never saw it', async () => {
    const lost = await start('lost');
    const others = await Promise.all(['2', '3'].map((name) => start(name)));
    await until(() => holdersOf(lost).length === 2, 'the log has two copies');
    for (let i = 1; i <= 20; i++) await lost.otlp.traces([`s${i}`]);
    // Simulates the loss of the acceptor's machine.
    harness.controlPlane.setHealthy(`acceptor-${lost.logId}`, false);
    await rm(join(harness.dir, 'lost'), { recursive: true });
    await until(
      () => others.some(({ logId }) => record(lost.logId)!.acceptorId === `acceptor-${logId}`),
      'a holder has the log',
    );
    const { writer } = await harness.startWriter();
    await committed(lost.logId);
    expect(writer.rows.map(({ name }) => name).sort()).toEqual(
      Array.from({ length: 20 }, (_, i) => `s${i + 1}`).sort(),
    );
  });

  it('give the log back to its acceptor if that returns, also while there is no writer', async () => {
    const acceptor = await start('1');
    const holder = await start('2');
    await until(() => holdersOf(acceptor).length === 1, 'the log has a copy');
    await acceptor.otlp.traces(['s1']);
    harness.controlPlane.setHealthy(`acceptor-${acceptor.logId}`, false);
    await until(() => record(acceptor.logId)!.acceptorId === `acceptor-${holder.logId}`, 'the holder has the log');
    harness.controlPlane.setHealthy(`acceptor-${acceptor.logId}`, true);
    const isAccepted = () =>
      acceptor.otlp.traces(['s2']).then(
        () => true,
        () => false,
      );
    await until(isAccepted, 'it accepts writes again');
    const { writer } = await harness.startWriter();
    await until(() => writer.rows.length >= 2, 'everything is committed');
    // Writes that were refused meanwhile are in the log too.
    expect([...new Set(writer.rows.map(({ name }) => name))]).toEqual(['s1', 's2']);
  });

  it('are left to another holder if the one that recovers the log is gone too, also when that one returns', async () => {
    const lost = await start('lost');
    const others = await Promise.all(['2', '3'].map((name) => start(name)));
    await until(() => holdersOf(lost).length === 2, 'the log has two copies');
    await lost.otlp.traces(['s1']);
    harness.controlPlane.setHealthy(`acceptor-${lost.logId}`, false);
    const isWith = ({ logId }: RunningAcceptor) => record(lost.logId)!.acceptorId === `acceptor-${logId}`;
    await until(() => others.some(isWith), 'a holder has the log');
    const first = others.find(isWith)!;
    const recovers = async () =>
      (await callAction(first.flight, barrier, {})).some(({ logId }) => logId === lost.logId);
    await until(recovers, 'it recovers the log');
    harness.controlPlane.setHealthy(`acceptor-${first.logId}`, false);
    await until(() => others.some((each) => each !== first && isWith(each)), 'the other one has the log');
    harness.controlPlane.setHealthy(`acceptor-${first.logId}`, true);
    await until(async () => !(await recovers()), 'the first one has stopped');
    const { writer } = await harness.startWriter();
    await committed(lost.logId);
    expect(writer.rows.map(({ name }) => name)).toEqual(['s1']);
  });

  it('are left to another holder if the first one can’t recover the log', async () => {
    const lost = await start('lost');
    // Both copies have the same length, and the one that is offered first is chosen.
    const first = await start('first');
    const second = await start('second', { recoverAfterMs: 3000 });
    await until(() => holdersOf(lost).length === 2, 'the log has two copies');
    await lost.otlp.traces(['s1']);
    const copyAt = (name: string, file: string) => join(harness.dir, name, 'copies', lost.logId, file);
    const copyOf = (name: string) => readFile(copyAt(name, '0000000000000001.copy'), 'hex').catch(() => '');
    // The write was acknowledged as soon as one of the holders had it.
    await until(async () => (await copyOf('first')) === (await copyOf('second')), 'both copies have the write');
    expect(await copyOf('first')).not.toBe('');
    await mkdir(copyAt('first', '0000000000000002.copy')); // this should be a file
    harness.controlPlane.setHealthy(`acceptor-${lost.logId}`, false);
    const isWith = ({ logId }: RunningAcceptor) => record(lost.logId)!.acceptorId === `acceptor-${logId}`;
    await until(() => isWith(first), 'the first holder has the log');
    await until(() => isWith(second), 'the second holder has the log');
    const { writer } = await harness.startWriter();
    await committed(lost.logId);
    expect(writer.rows.map(({ name }) => name)).toEqual(['s1']);
  });

  it('have what is damaged or missing in the log when its acceptor starts', async () => {
    const settings = { logSegmentBytesMax: 16_000, recoverAfterMs: 60_000 };
    const before = await start('1', settings);
    await Promise.all(['2', '3'].map((name) => start(name, settings)));
    await until(() => holdersOf(before).length === 2, 'the log has two copies');
    const names = Array.from({ length: 50 }, (_, i) => `${i} ${randomBytes(750).toString('hex')}`);
    for (const name of names) await before.otlp.traces([name]);
    await before.close();
    const dir = join(harness.dir, '1', 'wal');
    const files = (await readdir(dir)).filter((file) => file.endsWith('.wal')).sort();
    expect(files.length).toBeGreaterThan(4);
    const bytes = await readFile(join(dir, files[1]!));
    bytes[5000]! ^= 1;
    await writeFile(join(dir, files[1]!), bytes);
    await rm(join(dir, files[2]!));
    await rm(join(dir, files.at(-1)!));
    const after = await start('1', settings);
    expect(after.logId).toBe(before.logId);
    const { writer } = await harness.startWriter();
    await until(() => writer.rows.length >= names.length, 'everything is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(names);
  });

  it('are waited for if the log is damaged and their holder is unavailable', async () => {
    const settings = { logSegmentBytesMax: 16_000, recoverAfterMs: 60_000 };
    const before = await start('1', settings);
    const holder = await start('2', settings);
    await until(() => holdersOf(before).length === 1, 'the log has a copy');
    const names = Array.from({ length: 30 }, (_, i) => `${i} ${randomBytes(750).toString('hex')}`);
    for (const name of names) await before.otlp.traces([name]);
    await before.close();
    const dir = join(harness.dir, '1', 'wal');
    const files = (await readdir(dir)).filter((file) => file.endsWith('.wal')).sort();
    await rm(join(dir, files[1]!));
    harness.controlPlane.setHealthy(`acceptor-${holder.logId}`, false);
    const { writer } = await harness.startWriter();
    const after = await start('1', settings);
    const refused = { details: expect.stringContaining('the acceptor is starting') };
    await expect(after.otlp.traces(['later'])).rejects.toMatchObject(refused);
    harness.controlPlane.setHealthy(`acceptor-${holder.logId}`, true);
    await until(() => writer.rows.length >= names.length, 'everything is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(names);
  });

  it('lack what was acknowledged on the lost acceptor’s disk alone, and the holder says how much that is', async () => {
    const { writer, stop } = await harness.startWriter();
    const lost = await start('lost', { durability: 'disk' });
    const holder = await start('2', { copiesBytesMax: 1 });
    await until(() => holdersOf(lost).length === 1, 'the log has a copy');
    writer.holdCommits = true;
    await lost.otlp.traces(['s1']);
    const { controlPlane } = harness;
    const acceptorId = `acceptor-${lost.logId}`;
    const said = async () => (await controlPlane.serviceStatus(acceptorId)).metrics.acknowledged_lsn ?? 0;
    await until(async () => (await said()) === 1, 'the acceptor has said how far it is');
    await stop();
    controlPlane.setHealthy(acceptorId, false);
    await until(() => record(lost.logId)!.acceptorId === `acceptor-${holder.logId}`, 'the holder has the log');
    await harness.startWriter(undefined, 'writer-2');
    await committed(lost.logId);
    await until(
      async () => (await holder.metrics.text()).includes('signaldb_acceptor_lost_records_total 1'),
      'the loss is reported',
    );
  });

  it('go to the writer of the lost acceptor first, which may have rows that they lack', async () => {
    const { writer: former } = await harness.startWriter();
    const lost = await start('lost', { rebalanceDelayMs: 60_000 });
    const holder = await start('2', { rebalanceDelayMs: 60_000 });
    await until(() => holdersOf(lost).length === 1, 'the log has a copy');
    await lost.otlp.traces(['s1']);
    await harness.startWriter(undefined, 'writer-2'); // It has fewer WALs.
    harness.controlPlane.setHealthy(`acceptor-${lost.logId}`, false);
    await until(() => record(lost.logId)!.acceptorId === `acceptor-${holder.logId}`, 'the holder has the log');
    await committed(lost.logId);
    const openings = former.messages.filter((message) => message.kind === 'opening' && message.logId === lost.logId);
    expect(openings.at(-1)).toMatchObject({ acceptorId: `acceptor-${holder.logId}` });
  });
});
