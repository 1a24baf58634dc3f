import { existsSync } from 'node:fs';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { disposable } from '@signaldb/runtime/async';
import { openLog } from '@signaldb/wal';
import { parseJournalRecord } from '../journal/journal-record.ts';
import { readSnapshot, type Snapshot, UnknownStateError } from '../journal/snapshot-file.ts';
import { isOfNode, replicaFolder } from '../journal/state-files.ts';
import { ReplicatedState } from '../replicated/replicated-state.ts';
import { reduce } from '../state/reduce.ts';
import { type FlowState, initialState } from '../state/state.ts';

export interface SalvagedState {
  readonly state: FlowState;
  /** When the last readable record of the journal was written, in milliseconds since 1970. 0 if there is none. */
  readonly lastWrittenAtMs: number;
  /** The parts that couldn't be read or applied. */
  readonly problems: readonly string[];
}

/** Reads the readable parts of a damaged folder without changing it. */
export async function salvageState(dir: string): Promise<SalvagedState> {
  if (isOfNode(dir)) return salvageReplica(dir);
  const problems: string[] = [];
  const snapshot = await newestSnapshot(dir, problems);
  // A restored state has no journal before the control plane has started.
  const isRestored = snapshot.lsn === 0 && snapshot.state !== initialState;
  if (isRestored && !existsSync(join(dir, 'journal'))) return { state: snapshot.state, lastWrittenAtMs: 0, problems };
  // Opening a journal repairs it, so a copy is opened.
  await using copy = await mkdtempDisposable(join(tmpdir(), 'signaldb-restore-'));
  try {
    await cp(join(dir, 'journal'), copy.path, { recursive: true, filter: (path) => !path.endsWith('/lock') });
    return { ...(await replay(copy.path, snapshot, problems)), problems };
  } catch (error) {
    problems.push(`the journal can't be read: ${(error as Error).message}`);
    return { state: snapshot.state, lastWrittenAtMs: 0, problems };
  }
}

/** The state of one node of a replicated control plane. */
async function salvageReplica(dir: string): Promise<SalvagedState> {
  const replicated = new ReplicatedState();
  const problems: string[] = [];
  await using copy = await mkdtempDisposable(join(tmpdir(), 'signaldb-restore-'));
  try {
    await cp(join(dir, replicaFolder), copy.path, { recursive: true, filter: (path) => !path.endsWith('/lock') });
    const { readMachine } = await import('@signaldb/raft');
    await readMachine(copy.path, replicated);
  } catch (error) {
    problems.push(`the replicated log can't be read: ${(error as Error).message}`);
  }
  return { state: replicated.flow, lastWrittenAtMs: replicated.lastWrittenAtMs, problems };
}

async function newestSnapshot(dir: string, problems: string[]): Promise<Snapshot> {
  const nothing = { lsn: 0, state: initialState };
  try {
    return (await readSnapshot(dir, (file, why) => problems.push(`${file}: ${why}`))) ?? nothing;
  } catch (error) {
    problems.push((error as Error).message);
    return error instanceof UnknownStateError ? error.known : nothing;
  }
}

async function replay(dir: string, snapshot: Snapshot, problems: string[]) {
  await using log = disposable(await openLog({ dir }));
  for (const { offset, bytes, reason } of log.recovery.broken)
    problems.push(`the journal has ${bytes} unreadable bytes at ${offset}: ${reason}`);
  for (const { from, to } of log.recovery.missing) problems.push(`records ${from} to ${to} of the journal are missing`);
  let { state } = snapshot;
  let lastWrittenAtMs = 0;
  for await (const record of log.read(1)) {
    lastWrittenAtMs = record.timeMs;
    if (record.lsn <= snapshot.lsn) continue;
    try {
      const parsed = parseJournalRecord(record);
      if (parsed.kind === 'command') [state] = reduce(state, parsed.command);
    } catch (error) {
      problems.push(`record ${record.lsn} of the journal was left out: ${(error as Error).message}`);
    }
  }
  return { state, lastWrittenAtMs };
}
