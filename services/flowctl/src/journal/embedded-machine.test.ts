import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import type { Command } from '../state/command.ts';
import type { DurableMachine } from '../state/machine.ts';
import { stateToJson } from '../state/state-json.ts';
import { exampleService } from '../testing/example-service.ts';
import { openEmbeddedMachine } from './embedded-machine.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-flowctl-'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(dir, { recursive: true, force: true });
});

const open = (snapshotEveryCommands = 1000, confirmedDate?: string): Promise<DurableMachine> =>
  openEmbeddedMachine({
    dir,
    logger: createLogger({ level: 'silent' }),
    restoreCommand: 'signaldb restore',
    snapshotEveryCommands,
    confirmedDate,
    onFatal: () => {},
  });
const register = (id: string): Command => ({ type: 'register', info: exampleService(id), atMs: 1 });
const snapshots = () =>
  readdirSync(dir)
    .filter((name) => name.startsWith('snapshot-'))
    .sort();

/** Closes a machine and opens it again: the state must be the same. */
async function reopened(machine: DurableMachine, every?: number): Promise<DurableMachine> {
  const before = stateToJson(machine.state);
  await machine.close();
  const again = await open(every);
  expect(stateToJson(again.state)).toBe(before);
  return again;
}

describe('openEmbeddedMachine', () => {
  it('applies commands in order and answers each', async () => {
    const machine = await open();
    const outcomes = await Promise.all(['a', 'b', 'c'].map((id) => machine.propose(register(id))));
    expect(outcomes).toEqual([1, 2, 3].map((value) => ({ ok: true, value })));
    await machine.close();
  });

  it('keeps the order of commands if one between them finds the disk full', async () => {
    const machine = await open();
    await using file = await openFile(import.meta.filename);
    const files = Object.getPrototypeOf(file);
    // The journal is written with `writev`, and the mark of what was acknowledged with `write`.
    const mark = Promise.withResolvers<void>();
    jest.spyOn(files, 'write').mockImplementationOnce(() => mark.promise);
    const untilOnDisk = () => machine.announceFile('any');
    const outcomes = ['a', 'b', 'c', 'd'].map((id) => machine.propose(register(id)));
    await untilOnDisk();
    jest.spyOn(files, 'writev').mockRejectedValueOnce(Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' }));
    await expect(machine.propose(register('rejected'))).rejects.toThrow('no space');
    outcomes.push(machine.propose(register('e')));
    await untilOnDisk();
    mark.resolve();
    expect(await Promise.all(outcomes)).toEqual([1, 2, 3, 4, 5].map((value) => ({ ok: true, value })));
    await (await reopened(machine)).close();
  });

  it('answers a rejection, which changes nothing', async () => {
    const machine = await open();
    const outcome = await machine.propose({ type: 'drain-log', logId: 'x', epoch: 1 });
    expect(outcome).toMatchObject({ ok: false, code: 'NOT_FOUND' });
    await (await reopened(machine)).close();
  });

  it('has the same state after a restart, by journal and by snapshot', async () => {
    let machine = await open(10);
    for (let round = 0; round < 4; round++) {
      for (let i = 0; i < 7; i++) await machine.propose(register(`${round}-${i}`));
      machine = await reopened(machine, 10);
    }
    expect(machine.state.services.size).toBe(28);
    expect(snapshots()).toHaveLength(2);
    await machine.close();
  });

  it('has a clock that never goes back, although the system’s clock does', async () => {
    const actual = Date.now;
    const machine = await open();
    const before = machine.now();
    try {
      Date.now = () => actual() - 3_600_000;
      expect(machine.now()).toBeGreaterThanOrEqual(before);
      await machine.propose(register('a'));
      await machine.close();
      const again = await open();
      expect(again.now()).toBeGreaterThan(before);
      await again.close();
    } finally {
      Date.now = actual;
    }
  });

  it('rejects a clock that is a year ahead, which would stay its time for ever', async () => {
    const actual = Date.now;
    const machine = await open();
    await machine.propose(register('a'));
    await machine.close();
    try {
      Date.now = () => actual() + 365 * 86_400_000;
      await expect(open()).rejects.toMatchObject({
        code: 'CLOCK_WRONG',
        message: expect.stringMatching(/Correct the clock\. .* set flowctl\.confirmedDate to today's date/),
      });
      const today = new Date(actual()).toISOString().slice(0, 10);
      await expect(open(1000, today)).rejects.toMatchObject({ code: 'CLOCK_WRONG' });
    } finally {
      Date.now = actual;
    }
    const again = await open();
    expect(again.now() - Date.now()).toBeLessThan(60_000);
    await again.close();
  });

  it('starts after it stood still for years, if the date is confirmed or a record of the time is newer', async () => {
    const actual = Date.now;
    const machine = await open();
    await machine.propose(register('a'));
    await machine.close();
    try {
      Date.now = () => actual() + 3650 * 86_400_000;
      const confirmed = await open(1000, new Date(Date.now()).toISOString().slice(0, 10));
      await confirmed.recordTime();
      await confirmed.close();
      Date.now = () => actual() + 3950 * 86_400_000;
      await (await reopened(await open())).close();
    } finally {
      Date.now = actual;
    }
  });

  it('keeps a newer version’s kind of document through restarts and snapshots', async () => {
    const change = { tenant: 'a', kind: 'of-the-future', id: '1', json: '{"version":9}' };
    const first = await open(2);
    await first.propose({ type: 'change-document', change, atMs: 1 });
    const second = await reopened(first, 2);
    await second.propose({ type: 'change-document', change: { ...change, kind: 'silence' }, atMs: 2 });
    await second.propose(register('a'));
    const third = await reopened(second, 2);
    expect([snapshots().length > 0, [...third.state.documents.values()][0]]).toEqual([true, change]);
    await third.close();
  });

  it('tells of changes, and only of changes', async () => {
    const machine = await open();
    const revisions: number[] = [];
    const stop = machine.onChange(({ revision }) => revisions.push(revision));
    await machine.propose(register('a'));
    await machine.propose({ type: 'unregister', serviceId: 'x' });
    stop();
    await machine.propose(register('b'));
    expect(revisions).toEqual([1]);
    await machine.close();
  });

  it('falls back to the snapshot before one that can’t be read', async () => {
    const machine = await open(5);
    let services = 0;
    // Snapshots are written in the background, which takes longer on a busy disk.
    while (snapshots().length < 2) await machine.propose(register(`s${services++}`));
    await machine.close();
    const newest = join(dir, snapshots().at(-1)!);
    const bytes = readFileSync(newest);
    bytes[bytes.length - 5]! ^= 1;
    writeFileSync(newest, bytes);
    const again = await open(5);
    expect(again.state.services.size).toBe(services);
    await again.close();
  });

  it.each([
    [
      'no snapshot can be read',
      (name: string) => writeFileSync(join(dir, name), 'x'),
      /no snapshot in .* can be read.*signaldb restore$/,
    ],
    [
      'the journal is missing',
      () => rmSync(join(dir, 'journal'), { recursive: true, force: true }),
      /journal: records 1 to \d+ are missing.*signaldb restore$/,
    ],
  ])('refuses to start where %s', async (_what, damage, message) => {
    const machine = await open(5);
    for (let i = 0; i < 12; i++) await machine.propose(register(`s${i}`));
    await machine.close();
    for (const name of snapshots()) damage(name);
    await expect(open()).rejects.toMatchObject({ code: 'FOLDER_INVALID', message: expect.stringMatching(message) });
  });

  it('rejects commands after it was closed', async () => {
    const machine = await open();
    await machine.close();
    await expect(machine.propose(register('a'))).rejects.toMatchObject({ code: 14 });
  });
});
