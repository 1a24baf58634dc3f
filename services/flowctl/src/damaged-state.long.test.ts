import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { openLog } from '@signaldb/wal';
import { openEmbeddedMachine } from './journal/embedded-machine.ts';
import { recordKind } from './journal/journal-record.ts';
import { stateToJson } from './state/state-json.ts';
import { exampleService } from './testing/example-service.ts';

let dir: string;
let complete: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-damage-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const open = (folder = dir) =>
  openEmbeddedMachine({
    dir: folder,
    logger: createLogger({ level: 'silent' }),
    restoreCommand: 'signaldb restore --data-dir data',
    snapshotEveryCommands: 4,
    onFatal: () => {},
  });

/** Writes two snapshots, and commands after the newer one. */
async function written(): Promise<void> {
  const machine = await open();
  for (let i = 0; i < 11; i++) await machine.propose({ type: 'register', info: exampleService(`s${i}`), atMs: i });
  complete = stateToJson(machine.state);
  await machine.close();
}

const files = () =>
  readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('lock'))
    .map((entry) => join(entry.parentPath, entry.name).slice(dir.length + 1));

/** Starts from a copy of the folder in which one file is changed or missing. Returns the outcome. */
async function start(file: string, bytes: Uint8Array | undefined): Promise<string> {
  const copy = mkdtempSync(join(tmpdir(), 'signaldb-damage-copy-'));
  try {
    cpSync(dir, copy, { recursive: true, filter: (path) => !path.endsWith('lock') });
    if (bytes) writeFileSync(join(copy, file), bytes);
    else rmSync(join(copy, file));
    const machine = await open(copy);
    const state = stateToJson(machine.state);
    await machine.close();
    return state === complete ? 'complete' : `another state: ${state}`;
  } catch (error) {
    const { code, message } = error as { code: string; message: string };
    return code === 'FOLDER_INVALID' && message.endsWith('signaldb restore --data-dir data') ? 'refused' : message;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

describe('a damaged directory of the control plane', () => {
  it('gives the complete state or none, whichever file has a flipped bit or is cut short', async () => {
    await written();
    const outcomes = new Map<string, Set<string>>();
    for (const file of files()) {
      const whole = readFileSync(join(dir, file));
      const found = new Set<string>();
      outcomes.set(file.replace(/\d{16}/, 'N'), found);
      for (let at = 0; at < whole.length; at += Math.max(1, Math.floor(whole.length / 25))) {
        const flipped = Buffer.from(whole);
        flipped[at]! ^= 1 << (at % 8);
        found.add(await start(file, flipped));
        found.add(await start(file, whole.subarray(0, at)));
      }
      found.add(await start(file, undefined));
    }
    const all = [...outcomes.values()].flatMap((found) => [...found]);
    expect(new Set(all)).toEqual(new Set(['complete', 'refused']));
    expect(outcomes.get('journal/N.wal')).toEqual(new Set(['refused']));
  });

  it('rejects where everything but the note of what was acknowledged is gone', async () => {
    await written();
    for (const file of files()) if (file !== 'acknowledged') rmSync(join(dir, file));
    await expect(open()).rejects.toMatchObject({ code: 'FOLDER_INVALID' });
  });

  it('names the record, says what is affected and how to repair it', async () => {
    await written();
    const segment = join(dir, 'journal', '0000000000000001.wal');
    const bytes = readFileSync(segment);
    bytes[200]! ^= 1;
    writeFileSync(segment, bytes);
    await expect(open()).rejects.toThrow(
      `The control plane's state is damaged: ${segment} at byte 123: record 2 is unreadable. Without it, tables would be missing or out of date.`,
    );
  });
});

describe('a journal that a newer version wrote', () => {
  it.each([
    [recordKind.command, { type: 'split-region', region: 1 }, 'the command "split-region"'],
    [
      recordKind.command,
      { type: 'unregister', serviceId: 'a', force: true },
      'the field "force" of the command "unregister"',
    ],
    [recordKind.command, { type: 'constructor' }, 'the command "constructor"'],
    [7, {}, 'a record of kind 7'],
  ])('is rejected with its version: kind %s, %j', async (kind, json, what) => {
    await written();
    const log = await openLog({ dir: join(dir, 'journal') });
    const write = (kindOfRecord: number, value: object) =>
      log.append({ kind: kindOfRecord, tenant: '', payload: Buffer.from(JSON.stringify(value)) }).durable;
    await write(recordKind.program, { version: '9.8.7' });
    await write(kind, json);
    await log.close();
    await expect(open()).rejects.toMatchObject({
      code: 'FOLDER_VERSION',
      message: expect.stringMatching(
        new RegExp(
          `written by SignalDB 9\\.8\\.7: record 14 of the journal in \\S+ has ${what}, which SignalDB \\S+ doesn't know\\. Start the version`,
        ),
      ),
    });
  });
});
