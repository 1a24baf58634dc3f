import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { programVersion, replaceFile } from '@signaldb/runtime';
import { type FlowState, initialState } from '../state/state.ts';
import { stateFromJson, stateToJson } from '../state/state-json.ts';

/** The state after all commands up to this LSN, including it. */
export interface Snapshot {
  readonly lsn: number;
  readonly state: FlowState;
  /** The version of SignalDB that wrote the snapshot. Undefined if it doesn't say it. */
  readonly writtenBy?: string | undefined;
}

/** The state has a part that this version doesn't know. */
export class UnknownStateError extends Error {
  override readonly name = 'UnknownStateError';
  readonly writtenBy: string | undefined;
  /** The state without that part. */
  readonly known: Snapshot;

  constructor(message: string, known: Snapshot) {
    super(message);
    this.writtenBy = known.writtenBy;
    this.known = known;
  }
}

const magic = 'signaldb-flowctl-snapshot 1';
const pattern = /^snapshot-(\d{16})$/;
/** Two snapshots are kept, and the journal since the older one. So a single damaged snapshot loses nothing. */
const kept = 2;

/**
 * Writes a snapshot. A crash leaves either the whole file or none.
 * @returns the LSN up to which the journal isn't needed any more
 */
export async function writeSnapshot(dir: string, { lsn, state }: Snapshot): Promise<number> {
  await replaceFile(join(dir, snapshotName(lsn)), serializeSnapshot({ lsn, state }));
  const names = await snapshotNames(dir);
  for (const old of names.slice(kept)) await rm(join(dir, old));
  return names.length < kept ? 0 : lsnOf(names[kept - 1]!);
}

/**
 * The first line is `signaldb-flowctl-snapshot 1 <lsn> <CRC-32 of the rest, hexadecimal> <program version>`. The rest
 * is the state as JSON.
 */
export function serializeSnapshot({ lsn, state }: Snapshot): Buffer {
  const body = Buffer.from(stateToJson(state));
  return Buffer.concat([Buffer.from(`${magic} ${lsn} ${crc32(body).toString(16)} ${programVersion}\n`), body]);
}

/**
 * Reads the newest readable snapshot. Returns the initial state if there are no snapshots, and undefined if none of
 * them is readable.
 * @throws UnknownStateError if a newer version has written it
 */
export async function readSnapshot(
  dir: string,
  onBroken: (file: string, why: string) => void,
): Promise<Snapshot | undefined> {
  const names = await snapshotNames(dir);
  for (const name of names) {
    const file = join(dir, name);
    try {
      return parseSnapshot(file, lsnOf(name), await readFile(file));
    } catch (error) {
      if (error instanceof UnknownStateError) throw error;
      onBroken(file, (error as Error).message);
    }
  }
  return names.length > 0 ? undefined : { lsn: 0, state: initialState };
}

/** @throws Error for a damaged snapshot; UnknownStateError if a newer version has written it */
export function parseSnapshot(file: string, lsn: number, bytes: Buffer): Snapshot {
  const end = bytes.indexOf('\n');
  const header = bytes.subarray(0, Math.max(0, end)).toString('latin1');
  if (!header.startsWith(`${magic} `)) throw new Error('it has no valid first line');
  const [, , headerLsn, checksum, writtenBy] = header.split(' ');
  const body = bytes.subarray(end + 1);
  if (Number(headerLsn) !== lsn) throw new Error('its name and its first line have different LSNs');
  if (crc32(body).toString(16) !== checksum) throw new Error('its checksum is wrong');
  const state = stateFromJson(body.toString('utf8'));
  const known = Object.entries(state).filter(([key]) => Object.hasOwn(initialState, key));
  const snapshot = { lsn, writtenBy, state: { ...initialState, ...(Object.fromEntries(known) as Partial<FlowState>) } };
  const unknown = Object.keys(state).find((key) => !Object.hasOwn(initialState, key));
  if (unknown !== undefined) throw new UnknownStateError(`${file} has the field "${unknown}"`, snapshot);
  return snapshot;
}

async function snapshotNames(dir: string): Promise<string[]> {
  return (await readdir(dir))
    .filter((name) => pattern.test(name))
    .sort()
    .reverse();
}

export const snapshotName = (lsn: number): string => `snapshot-${String(lsn).padStart(16, '0')}`;
const lsnOf = (name: string) => Number(pattern.exec(name)![1]);
