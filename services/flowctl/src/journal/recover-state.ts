import { type Logger, programVersion, StartupError } from '@signaldb/runtime';
import type { Log } from '@signaldb/wal';
import { reduce } from '../state/reduce.ts';
import type { FlowState } from '../state/state.ts';
import { parseJournalRecord, recordKind, UnknownRecordError } from './journal-record.ts';
import { readSnapshot, UnknownStateError } from './snapshot-file.ts';

export interface RecoveredState {
  readonly state: FlowState;
  /** The LSN of the snapshot with which the recovery began. 0 if there is none. */
  readonly snapshotLsn: number;
  /** The version of SignalDB that wrote the last records. Undefined if they don't say it. */
  readonly writtenBy: string | undefined;
  /** When the last record was written, in milliseconds since 1970. 0 if the journal is empty. */
  readonly lastWrittenAtMs: number;
  /** The names of tables' metadata files that were about to be written. */
  readonly announcedFiles: ReadonlySet<string>;
}

export interface RecoverOptions {
  readonly dir: string;
  readonly logger: Logger;
  /** The command that repairs the folder, for error messages. */
  readonly restoreCommand: string;
}

/**
 * Reads the newest readable snapshot and applies all later records of the journal.
 * @throws StartupError if a part is missing or damaged, or was written by a newer version
 */
export async function recoverState(log: Log, options: RecoverOptions): Promise<RecoveredState> {
  const { dir, logger, restoreCommand } = options;
  const snapshot = await readSnapshot(dir, (file, why) =>
    logger.error({ file, why }, 'a snapshot of the control plane is damaged; reading the one before and the journal'),
  ).catch((error) => {
    if (error instanceof UnknownStateError) throw unknownState(error.message, error.writtenBy, restoreCommand);
    throw error;
  });
  if (snapshot === undefined) throw damagedState(`no snapshot in ${dir} can be read`, restoreCommand);
  const { lsn: snapshotLsn } = snapshot;
  if (
    log.nextLsn <= snapshotLsn ||
    log.firstLsn > snapshotLsn + 1 ||
    log.trimmedLsn > Math.max(snapshotLsn, log.firstLsn)
  ) {
    const journal = log.nextLsn > log.firstLsn ? `holds records ${log.firstLsn} to ${log.nextLsn - 1}` : 'is empty';
    throw damagedState(
      `the journal in ${dir} ${journal}, and the snapshot before it ends with record ${snapshotLsn}, so records are missing`,
      restoreCommand,
    );
  }
  let { state, writtenBy } = snapshot;
  let lastWrittenAtMs = 0;
  const announcedFiles = new Set<string>();
  for await (const record of log.read(1)) {
    lastWrittenAtMs = record.timeMs;
    if (record.lsn <= snapshotLsn && record.kind !== recordKind.metadataFile) continue;
    try {
      const parsed = parseJournalRecord(record);
      if (parsed.kind === 'program') writtenBy = parsed.version;
      else if (parsed.kind === 'metadata-file') announcedFiles.add(parsed.name);
      else [state] = reduce(state, parsed.command);
    } catch (error) {
      if (error instanceof UnknownRecordError)
        throw unknownState(
          `record ${record.lsn} of the journal in ${dir} has ${error.message}`,
          writtenBy,
          restoreCommand,
        );
      throw damagedState(
        `record ${record.lsn} of the journal in ${dir} can't be applied (${(error as Error).message})`,
        restoreCommand,
      );
    }
  }
  return { state, snapshotLsn, writtenBy, lastWrittenAtMs, announcedFiles };
}

/** The start has to fail, because otherwise acknowledged changes would be lost, above all tables. */
export function damagedState(what: string, restoreCommand: string, cause?: unknown): StartupError {
  return new StartupError(
    'FOLDER_INVALID',
    `The control plane's state is damaged: ${what}. Without it, tables would be missing or out of date. Nothing was changed. Restore the directory from a backup, or rebuild it from what is readable and from the object store with: ${restoreCommand}`,
    { cause },
  );
}

function unknownState(what: string, writtenBy: string | undefined, restoreCommand: string): StartupError {
  const writer = writtenBy === undefined ? 'a newer SignalDB' : `SignalDB ${writtenBy}`;
  return new StartupError(
    'FOLDER_VERSION',
    `The control plane's state was written by ${writer}: ${what}, which SignalDB ${programVersion} doesn't know. Start the version that wrote it or a newer one. To go on with this version and lose what it doesn't know, run: ${restoreCommand}`,
  );
}
