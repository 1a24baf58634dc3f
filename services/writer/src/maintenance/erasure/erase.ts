// Removes rows by a condition from all files of a table, for personal data that has to go.

import { setTimeout as sleep } from 'node:timers/promises';
import { currentSchema, expireSnapshots, listFiles, mayDeleteFiles, takesRows } from '@signaldb/iceberg';
import { Semaphore } from '@signaldb/runtime/async';
import { backupTagPrefix, nameBeforeReplacement, tagEndMs } from '@signaldb/tables';
import { openDataFile } from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import { hasUniqueKeys } from '../../keys/key-indexes.ts';
import { commitTo, type MaintainedTable, maintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { expectManifests } from '../cleanup/missing-manifests.ts';
import { findOrphans } from '../cleanup/orphans.ts';
import { countIn, countRowsOf } from '../count-rows.ts';
import { purgeIndex } from '../index/purge-index.ts';
import { type StoredData, withTools } from '../tools.ts';
import { conditionOnFiles, FileEraser, fetchesAtOnce } from './erase-files.ts';
import type { EraseScope } from './erase-scope.ts';

export interface ErasedRows {
  readonly rows: number;
  /** Files that had such rows. */
  readonly files: number;
}

export interface ErasureResult extends ErasedRows {
  /** A sentence for each place in the object store that may still have such rows. Absent if there is none. */
  readonly left?: readonly string[];
}

/** What an erasure is doing. */
export type EraseProgress =
  /** Queries count the rows of a large table, period by period. */
  | { readonly step: 'count'; readonly done: number; readonly periods: number }
  /** It checks and rewrites the table's files. `rows` were erased so far. */
  | { readonly step: 'files'; readonly checked: number; readonly files: number; readonly rows: number }
  /** It waits for rows that writers haven't committed. `rows` is the number that queries still find. */
  | { readonly step: 'commits'; readonly rows: number }
  /** It waits until no query can still be reading the old files. */
  | { readonly step: 'deletion'; readonly files: number; readonly leftMs: number };

export interface EraseOptions extends StoredData {
  readonly tenant: string;
  readonly table: string;
  /** An SQL condition over the table's columns, as they are stored. See `eraseCondition` for the tables of signals. */
  readonly where: string;
  /** Limits which files are checked. By default, all files are checked. */
  readonly scope?: EraseScope | undefined;
  /** Returns how many such rows a query finds, including uncommitted ones. */
  readonly countRows: () => Promise<number>;
  /** How long queries may find rows that no committed file has. Default 2 minutes. */
  readonly stuckMsMax?: number;
  /** Called before each file, after each round, and regularly during the last wait. */
  readonly onProgress?: (progress: EraseProgress) => void;
}

/** The pause between two rounds, in which writers may commit further rows. */
const pauseMs = 1000;
/** After this many commit intervals, rows that were accepted before are in their table, unless something fails. */
const commitsAwaited = 3;
const waitReportMs = 60_000;

/**
 * Erases rows from a table until no query finds any, then expires all older snapshots and deletes their files. Resolves
 * when the rows are in no file of the table any more, with the other files that may have them. Throws an Error if that can't be achieved, DuckDbError if the
 * condition isn't valid.
 */
export async function eraseFromTable(options: EraseOptions): Promise<ErasureResult> {
  const { catalog, tenant, table: name, signal, onProgress } = options;
  return withTools(options, async (context) => {
    const { deletions } = context;
    const table = maintainedTable(context, tenant, name, await catalog.loadTable(tenant, name));
    expectErasable(table, context.now());

    const erased = await eraseAll(context, table, options);
    const erasedMs = context.now();
    const last = { olderThanMs: Number.MAX_SAFE_INTEGER, countMax: 1, nowMs: erasedMs };
    // The table is loaded again: with outdated metadata, there may seem to be nothing to expire.
    const { filesToDelete, missing } = await commitTo(context, table, (target) =>
      expireSnapshots({ ...target, base: undefined, ...last }),
    );
    expectManifests(table, missing);
    expectErasable(table, erasedMs); // A tag may have been created meanwhile.
    deletions.add(filesToDelete);
    const dueMs = performance.now() + context.config.deleteGraceMs;
    const report = () =>
      onProgress?.({ step: 'deletion', files: deletions.count, leftMs: Math.max(0, dueMs - performance.now()) });
    if (deletions.count > 0) report();
    const timer = setInterval(report, waitReportMs);
    await deletions.finish(signal).finally(() => clearInterval(timer));
    await purgeIndex(context, table, filesToDelete);
    const left = [
      ...(await setAsideRows(context, table)),
      ...(await replacedRows(context, table, options.where)),
      ...(await unlistedRows(context, table, options.where, erasedMs)),
    ];
    return { ...erased, ...(left.length > 0 && { left }) };
  });
}

async function setAsideRows({ setAsideFiles }: MaintenanceContext, table: MaintainedTable): Promise<string[]> {
  await setAsideFiles.refresh();
  const files = setAsideFiles.all().filter((file) => file.tenant === table.tenant && file.table === table.name);
  if (files.length === 0) return [];
  return [
    `${files.length} files with rows that were set aside: restore or discard them; see "signaldb set-aside list"`,
  ];
}

/** Looks for the rows in the tables that had this table's name until a restore replaced them. */
async function replacedRows(
  context: MaintenanceContext,
  { tenant, name }: MaintainedTable,
  where: string,
): Promise<string[]> {
  const { catalog, reader } = context;
  async function hasRows(other: string): Promise<boolean> {
    const table = maintainedTable(context, tenant, other, await catalog.loadTable(tenant, other));
    const condition = conditionOnFiles(where, table);
    const { data } = await listFiles(table.state.metadata, reader, []);
    const semaphore = new Semaphore();
    for (let first = 0; first < data.length; first += fetchesAtOnce) {
      const counts = data
        .slice(first, first + fetchesAtOnce)
        .map((one) => countRowsOf(context, table, one, condition, semaphore));
      if ((await Promise.allSettled(counts)).some((count) => count.status === 'rejected' || count.value > 0))
        return true;
    }
    return false;
  }
  const left: string[] = [];
  for (const other of await catalog.listTables(tenant)) {
    if (other === name || nameBeforeReplacement(other) !== name) continue;
    // A table that can't be read may have such rows too.
    if (await hasRows(other).catch(() => true))
      left.push(`the table ${tenant}.${other}, which a restore has replaced: erase the rows there too, or drop it`);
  }
  return left;
}

/** The control plane's clock is known with a delay, and the store has its own. */
const clockSlackMs = 60_000;

/**
 * Looks for the rows in files that no snapshot lists, which remain if a writer or an earlier erasure was interrupted.
 * They aren't deleted here, because a commit of another engine may still be about to add them.
 */
async function unlistedRows(
  context: MaintenanceContext,
  table: MaintainedTable,
  where: string,
  erasedMs: number,
): Promise<string[]> {
  const { store, config } = context;
  const all = { ...context, config: { ...config, orphanAgeMsMin: 0 }, now: () => erasedMs + clockSlackMs };
  const found: string[] = [];
  for (const { key } of await findOrphans(all, table)) {
    if (!key.endsWith('.parquet')) continue;
    await using scratch = new ScratchFiles(context);
    const path = scratch.newPath();
    try {
      await store.download(key, path, { signal: context.stopping });
      const file = await openDataFile(path, table.state.metadata);
      if ((await countIn(context, currentSchema(table.state.metadata), file, conditionOnFiles(where, table))) === 0)
        continue;
    } catch (error) {
      context.stopping.throwIfAborted();
      // Unless it was deleted meanwhile, a file that can't be read may have such rows too.
      if ((error as { code?: unknown }).code === 'NOT_FOUND') continue;
    }
    found.push(store.uri(key));
  }
  if (found.length === 0) return [];
  return [
    `${found.length} files that no snapshot lists, such as ${found[0]}: "signaldb maintain --steps orphans" deletes those that are older than writer.orphanAgeMsMin`,
  ];
}

/** Throws if old files have to stay, because then the rows would stay with them. */
function expectErasable({ tenant, name, state: { metadata } }: MaintainedTable, nowMs: number): void {
  const about = `${tenant}.${name}`;
  if (!mayDeleteFiles(metadata))
    throw new Error(`the files of ${about} may not be deleted, because its property gc.enabled is false`);
  if (!takesRows(metadata))
    throw new Error(`${about} has format version 3: delete the rows with the engine that writes to it`);
  const others = Object.entries(metadata.refs).filter(
    ([ref, own]) => ref !== 'main' && tagEndMs(metadata, own) >= nowMs,
  );
  if (others.length === 0) return;
  const names = others.map(([ref, { type }]) => `${type} "${ref}"`).join(', ');
  const endMs = Math.max(
    ...others.map(([ref, own]) => (ref.startsWith(backupTagPrefix) ? tagEndMs(metadata, own) : Infinity)),
  );
  const remedy = Number.isFinite(endMs)
    ? `a backup or a verification is reading them, so try again after it. If it was killed, its tag expires in ${Math.ceil((endMs - nowMs) / 60_000)} minutes`
    : "remove them first, for example with PyIceberg's manage_snapshots()";
  throw new Error(`old files of ${about} have to stay because of the ${names}: ${remedy}`);
}

/** Erases rows until no query finds any. */
async function eraseAll(
  context: MaintenanceContext,
  table: MaintainedTable,
  erasure: EraseOptions,
): Promise<ErasedRows> {
  const { countRows, onProgress, stuckMsMax = 120_000 } = erasure;
  // A query doesn't find rows that were replaced since, but these may still be on their way into a file.
  const commitsMs = hasUniqueKeys(table.state.metadata) ? commitsAwaited * context.config.commitIntervalMs : 0;
  const settledAt = performance.now() + commitsMs;
  const eraser = new FileEraser(context, table, erasure);
  const { erased } = eraser;
  for (let progressAt = performance.now(); ; await sleep(pauseMs, undefined, { signal: context.stopping })) {
    const began = performance.now();
    const rowsBefore = erased.rows;
    const isComplete = await eraser.round();
    const left = await countRows();
    if (isComplete && left === 0 && began >= settledAt) return erased;
    onProgress?.({ step: 'commits', rows: left });
    if ((isComplete && left === 0) || erased.rows > rowsBefore) progressAt = performance.now();
    if (performance.now() - progressAt > stuckMsMax)
      throw new Error(
        `queries still find ${left} rows that no committed file has, after ${erased.rows} were erased. Either a writer can't commit them, which "signaldb status" shows, or the condition means something else in queries than in files`,
      );
  }
}
