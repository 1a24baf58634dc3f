// Removes rows from a table without a primary key. Like an erasure, it rewrites only the files that have such rows. Unlike
// an erasure, it replaces all of them in one commit, and leaves the old files to the expiry of snapshots.
import { rm } from 'node:fs/promises';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  FilesChangedError,
  type NewDataFile,
  overwriteFiles,
  type PlannedFile,
  planFiles,
  type ReplaceFilesOptions,
  takesRows,
} from '@signaldb/iceberg';
import { isNotFound } from '@signaldb/object-store';
import { retry, Semaphore } from '@signaldb/runtime/async';
import { type ColdFile, discardColdFiles } from '../../commit/cold-files.ts';
import { SortDatabase } from '../../files/sort-database.ts';
import { commitTo, type MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { countRowsOf } from '../count-rows.ts';
import { liveRowsOf, replacing, storeRewritten } from './rewrite-files.ts';

export interface Removal extends Pick<ReplaceFilesOptions, 'updates'> {
  /** An SQL condition over the stored columns. It must not be a user's text. Default: all rows. */
  readonly where?: string | undefined;
  /** SQL that creates the tables that the condition reads. */
  readonly setup?: readonly string[];
  /** Ranges that all such rows are in, so that other files aren't read. */
  readonly ranges?: Parameters<typeof planFiles>[0]['where'];
  /** If the table has another number of such rows, nothing is changed. */
  readonly expectedRows?: number;
  /** Uploaded files that the same commit adds. */
  readonly add?: readonly NewDataFile[];
  readonly signal: AbortSignal;
}

/** Compaction may replace a file while it is rewritten. */
const attemptsMax = 5;

export class RowRemover {
  readonly #context: MaintenanceContext;
  /** Each removal has a database of its own, whose memory is needed only once. */
  readonly #mutex = new Semaphore();

  constructor(context: MaintenanceContext) {
    this.#context = context;
  }

  /** @throws GrpcError ABORTED if the table has changed, and then nothing was removed */
  remove(table: MaintainedTable, removal: Removal): Promise<void> {
    return this.#mutex.run(async () => {
      const spill = this.#context.hotFiles.scratchPath();
      const database = new SortDatabase(spill);
      const stopping = AbortSignal.any([this.#context.stopping, removal.signal]);
      try {
        for (const sql of removal.setup ?? []) {
          await using connection = database.connect();
          await connection.run(sql);
        }
        const when = (error: unknown): boolean => error instanceof FilesChangedError || isNotFound(error);
        await retry(() => attempt({ ...this.#context, database, stopping }, table, removal), { when, attemptsMax });
      } catch (error) {
        throw error instanceof FilesChangedError ? changed(table) : error;
      } finally {
        await database.close();
        await rm(spill, { recursive: true, force: true });
      }
    });
  }
}

export const changed = ({ name }: Pick<MaintainedTable, 'name'>): GrpcError =>
  new GrpcError(
    Status.ABORTED,
    `table "${name}" has changed meanwhile, so no row was deleted: run the statement again`,
  );

const rowsIn = (files: readonly ColdFile[]): number =>
  files.reduce((sum, { dataFile }) => sum + dataFile['record-count'], 0);

async function attempt(context: MaintenanceContext, table: MaintainedTable, removal: Removal): Promise<void> {
  const { where, expectedRows, add = [], updates } = removal;
  const removed: PlannedFile[] = [];
  const rewritten: ColdFile[] = [];
  let rows = 0;
  try {
    for (const planned of await filesOf(context, table, removal)) {
      context.stopping.throwIfAborted();
      const stored = planned.file['record-count'];
      const matching = where === undefined ? stored : await countRowsOf(context, table, planned, where);
      if (matching === 0) continue;
      removed.push(planned);
      const kept = matching < stored ? await storeRewritten(context, table, [planned], where) : [];
      rewritten.push(...kept);
      rows += (await liveRowsOf(context, table, planned)) - rowsIn(kept);
    }
    if (expectedRows !== undefined && rows !== expectedRows) throw changed(table);
  } catch (error) {
    await discardColdFiles(context, rewritten);
    throw error;
  }
  if (removed.length + add.length === 0) return;
  const change = { ...replacing(removed), add: [...rewritten.map(({ dataFile }) => dataFile), ...add], updates };
  await commitTo(context, table, (target) => overwriteFiles({ ...target, ...change })).catch(async (error: unknown) => {
    // After any other error, the new files may be in the table.
    if (error instanceof FilesChangedError) await discardColdFiles(context, rewritten);
    throw error;
  });
}

async function filesOf(
  { store, reader }: MaintenanceContext,
  { name, state, catalogLock }: MaintainedTable,
  { ranges }: Removal,
): Promise<readonly PlannedFile[]> {
  await catalogLock.run(() => state.refresh());
  const { metadata } = state;
  const supports = { positionDeletes: true, equalityDeletes: true };
  const { files, unsupported } = await planFiles({ metadata, store, reader, supports, where: ranges });
  const problem = takesRows(metadata) ? unsupported[0] : 'it has format version 3';
  if (problem === undefined) return files;
  throw new GrpcError(
    Status.INVALID_ARGUMENT,
    `delete the rows of table "${name}" with the engine that writes to it: ${problem}`,
  );
}
