import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { GrpcError, Status } from '@signaldb/grpc';
import { programVersion } from '@signaldb/runtime';
import { type Log, openLog, WalError } from '@signaldb/wal';
import type { Command, Outcome } from '../state/command.ts';
import { ControlClock, warnOfStep } from '../state/control-clock.ts';
import type { DurableMachine } from '../state/machine.ts';
import { reduce } from '../state/reduce.ts';
import type { FlowState } from '../state/state.ts';
import { openAcknowledgedMark } from './acknowledged-mark.ts';
import { checkClock } from './check-clock.ts';
import { noteAnnounced, recordKind } from './journal-record.ts';
import { damagedState, type RecoverOptions, recoverState } from './recover-state.ts';
import { writeSnapshot } from './snapshot-file.ts';

export interface EmbeddedMachineOptions extends RecoverOptions {
  /** After this many commands, a snapshot is written and the journal is trimmed. */
  readonly snapshotEveryCommands: number;
  /** The setting `flowctl.confirmedDate`. */
  readonly confirmedDate?: string | undefined;
  /** Called if the journal can't be written any more, so that the process has to end. */
  readonly onFatal: (error: unknown) => void;
}

/** A segment has its full length from the beginning, and a start after a crash reads all of it. */
const journalSegmentBytesMax = 4 * 2 ** 20;

/**
 * The state machine on one node. Each command is on disk before it takes effect. A start reads the newest snapshot and
 * replays the journal after it. Layout: `snapshot-<lsn>`, `journal/`, `acknowledged`.
 * @throws StartupError if something that was acknowledged is missing or unreadable, because an incomplete state would
 * lose tables silently; or if the clock seems to be wrong
 */
export async function openEmbeddedMachine(options: EmbeddedMachineOptions): Promise<DurableMachine> {
  const { dir, logger, restoreCommand, snapshotEveryCommands, confirmedDate, onFatal } = options;
  await mkdir(dir, { recursive: true });
  const mark = await openAcknowledgedMark(join(dir, 'acknowledged'));
  const clock = new ControlClock();
  clock.onStep = warnOfStep(logger);
  const { now } = clock;
  const log = await openJournal(options, mark.lsn, now).catch(async (error) => {
    await mark.close();
    throw error;
  });
  const recover = async () => {
    const found = await orDamagedState(recoverState(log, options), restoreCommand);
    checkClock({ ...found, confirmedDate });
    return found;
  };
  const recovered = await recover().catch(async (error) => {
    await log.close();
    await mark.close();
    throw error;
  });
  clock.pass(recovered.lastWrittenAtMs + 1);
  const announcedFiles = new Set(recovered.announcedFiles);
  let { state, snapshotLsn } = recovered;
  let appliedLsn = log.nextLsn - 1;
  let snapshotting: Promise<void> | undefined;
  let tail: Promise<unknown> = Promise.resolve();
  let failure: Error | undefined;
  const listeners = new Set<(state: FlowState) => void>();
  logger.info({ snapshotLsn, commands: appliedLsn - snapshotLsn }, 'state recovered');

  function apply(lsn: number, command: Command): Outcome {
    const [next, outcome] = reduce(state, command);
    appliedLsn = lsn;
    if (next !== state) {
      state = next;
      for (const listener of [...listeners]) listener(state);
    }
    if (appliedLsn - snapshotLsn >= snapshotEveryCommands) snapshotting ??= takeSnapshot();
    return outcome;
  }

  async function takeSnapshot(): Promise<void> {
    const lsn = appliedLsn;
    try {
      const unneededThrough = await writeSnapshot(dir, { lsn, state });
      snapshotLsn = lsn;
      if (unneededThrough > 0) await log.trim(unneededThrough);
    } catch (error) {
      logger.error({ err: error }, 'snapshot failed; the journal grows until the next one');
      snapshotLsn = lsn;
    } finally {
      snapshotting = undefined;
    }
  }

  const write = (kind: number, json: object) =>
    log.append({ kind, tenant: '', payload: Buffer.from(JSON.stringify(json)) });

  async function acknowledged(lsn: number, durable: Promise<void>): Promise<void> {
    await durable;
    // The command is in the journal now. If it can't be applied here, the state in memory is wrong from here on.
    await mark.advance(lsn).catch((error) => {
      fail(error);
      throw error;
    });
  }

  function fail(error: Error): void {
    if (failure) return;
    failure = error;
    onFatal(error);
  }

  function append(command: Command): Promise<Outcome> {
    const { lsn, durable } = write(recordKind.command, command);
    // Commands are applied in the order of the journal, whichever wait ends first.
    const earlier = tail;
    const applied = Promise.all([acknowledged(lsn, durable), earlier]).then(() => apply(lsn, command));
    // A command can be rejected before the earlier ones are applied, and the next one still has to wait for those.
    tail = applied.catch(() => earlier);
    return applied;
  }

  const recordProgram = () => write(recordKind.program, { version: programVersion }).durable;
  if (recovered.writtenBy !== programVersion) await recordProgram();

  return {
    lastWrittenAtMs: recovered.lastWrittenAtMs,
    now,
    announcedFiles,
    recordTime: recordProgram,
    isServing: true,
    async announceFile(name) {
      noteAnnounced(announcedFiles, name);
      await write(recordKind.metadataFile, { name }).durable;
    },
    get state() {
      return state;
    },
    async propose(command) {
      if (failure) throw new GrpcError(Status.UNAVAILABLE, 'The control plane has failed and is about to end.');
      try {
        return await append(command);
      } catch (error) {
        if (log.failure) fail(log.failure);
        throw new GrpcError(
          Status.UNAVAILABLE,
          `The control plane can't write its journal: ${(error as Error).message}`,
          undefined,
          { cause: error },
        );
      }
    },
    read: async () => state,
    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    async close() {
      failure ??= new Error('closed');
      await tail;
      await snapshotting;
      await log.close();
      await mark.close();
    },
  };
}

function openJournal(
  { dir, restoreCommand }: RecoverOptions,
  acknowledgedLsn: number | undefined,
  now: () => number,
): Promise<Log> {
  const opened = openLog({
    dir: join(dir, 'journal'),
    segmentBytesMax: journalSegmentBytesMax,
    intact: { acknowledgedLsn },
    now,
    onBroken: ({ segment, offset }) => {
      throw new WalError('DAMAGED', `${segment} at byte ${offset} became unreadable while it was read`);
    },
  });
  return orDamagedState(opened, restoreCommand);
}

async function orDamagedState<T>(reading: Promise<T>, restoreCommand: string): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    const isDamage = error instanceof WalError && (error.code === 'DAMAGED' || error.code === 'FORMAT');
    throw isDamage ? damagedState(error.message, restoreCommand, error) : error;
  }
}
