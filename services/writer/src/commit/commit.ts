import { GrpcError, Status } from '@signaldb/grpc';
import {
  appendFiles,
  type CommittedLsn,
  isCatalogError,
  LsnMovedError,
  sameCommittedLsn,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { LogStreamLevel } from '@signaldb/protocol';
import { retry, within } from '@signaldb/runtime/async';
import { hasRenamedColumns } from '../columns/current-columns.ts';
import { unionFields } from '../columns/schema-groups.ts';
import { isUnstorable } from '../columns/table-layout.ts';
import { rationsCommits } from '../config.ts';
import type { Slot } from '../pacing/commit-slots.ts';
import { keepTrying } from '../pacing/retry.ts';
import type { Chunk } from '../rows/chunk.ts';
import type { LogTable } from '../rows/log-table.ts';
import type { Run } from '../rows/runs.ts';
import type { Contribution } from '../table/commit-queue.ts';
import type { LoggedRun } from '../table/committed-writes.ts';
import { commitRetry, isMissing, TableGoneError } from '../table/table-state.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import { allOrNone, type ColdFile, discardColdFiles, type IsFinal, storeSources } from './cold-files.ts';
import { storeGenerations } from './generations.ts';
import { type Source, sourcesOf } from './sources.ts';
import { sourcesWithout } from './without-repeats.ts';

/**
 * Commits the oldest chunks of a table, from all WALs, in one snapshot that also moves the committed LSNs. If the object
 * store or the catalog is unavailable, it waits. Rows that only this table can't take are set aside. If a committed LSN
 * isn't where it should be, the WAL has another writer: its stream ends, and the acceptor sends the rows again. Returns
 * whether anything was committed. Writes that another writer has committed from another WAL are left out.
 */
export async function commitTable(context: WriterContext, table: TableWriter): Promise<boolean> {
  const slot = await context.slots.take(() => table.waitingSince);
  try {
    const contributions = table.commits.committable(table.parts, context.config.commitBytesMax);
    return (
      contributions.length > 0 &&
      (await commitContributions({
        context,
        table,
        contributions,
        slot,
        repeated: new Set(),
        leftOut: new Set(),
        copies: 0,
        spansRevision: undefined,
        isUncertain: contributions.some(({ chunks }) => chunks.some((chunk) => chunk.mayBeCommitted)),
        isAcknowledged: false,
      }))
    );
  } finally {
    slot.release();
  }
}

interface Commit {
  readonly context: WriterContext;
  readonly table: TableWriter;
  readonly contributions: readonly Contribution[];
  readonly slot: Slot;
  /** The runs whose rows the table has from another WAL, as far as that is known. */
  readonly repeated: Set<Run>;
  /** Those of them that the files of this commit lack. */
  readonly leftOut: Set<Run>;
  /** The number of further rows that they lack, because these are copies of spans. */
  copies: number;
  /** `RepeatedSpans.revision` when the copies were looked for. */
  spansRevision: number | undefined;
  /** Whether an attempt may have succeeded although it failed. */
  isUncertain: boolean;
  /** Whether clients were told that the files are in the object store. */
  isAcknowledged: boolean;
}

async function commitContributions(commit: Commit): Promise<boolean> {
  const { context, table, contributions } = commit;
  const startedAt = performance.now();
  try {
    for (const { log } of contributions.map(({ part }) => part)) {
      if (!log.unconfirmed) continue;
      await commit.slot.pause(async () => log.unconfirmed);
      if (!log.isLive) throw new ResendError('a stream of the same commit has ended');
    }
    await context.repeats.written(); // After a restart, it has to be known which rows these were.
    const cold = await storeAndAppend(commit);
    if (!cold) return false;
    acknowledge(commit, 'iceberg_committed');
    for (const contribution of contributions) table.commits.settle(contribution);
    table.retries.commit.recordSuccess();
    report(commit, cold, (performance.now() - startedAt) / 1000);
    return true;
  } catch (error) {
    context.stopping.throwIfAborted();
    await release(commit, error as Error).catch((reason) => {
      context.logger.error({ err: reason, tenant: table.tenant, table: table.name }, 'rows could not be set aside');
      endAll(contributions, (reason as Error).message);
    });
    return false;
  }
}

/** Another writer has committed some of the writes since the files were stored. */
class RepeatedWritesError extends Error {
  override readonly name = 'RepeatedWritesError';
}

/** Returns the files that were committed, if any. Each further round follows another writer's commit of some of these rows. */
function storeAndAppend(commit: Commit): Promise<ColdFile[] | undefined> {
  const { table, contributions } = commit;
  async function attempt() {
    const cold = await store(commit);
    commit.isAcknowledged ||= acknowledge(commit, 'object_storage');
    return (await table.commits.during(contributions, () => appendOrDiscard(commit, cold))) ? cold : undefined;
  }
  table.commits.storing.add(contributions);
  return retry(attempt, { when: (error) => error instanceof RepeatedWritesError }).finally(() =>
    table.commits.storing.delete(contributions),
  );
}

const runsOf = (contributions: readonly Contribution[]): LoggedRun[] =>
  contributions.flatMap(({ part: { log }, chunks }) =>
    chunks.flatMap(({ stored }) => stored.runs.map((run) => ({ logId: log.logId, run }))),
  );

/** Notes the runs that this version of the table has. Returns whether it may have runs or spans that weren't known. */
async function findRepeated(commit: Commit, metadata: TableMetadata): Promise<boolean> {
  const { table, contributions, repeated } = commit;
  const before = repeated.size;
  for (const run of await table.committedWrites.among(metadata, runsOf(contributions))) repeated.add(run);
  await table.repeatedSpans?.learn(metadata);
  return repeated.size > before || table.repeatedSpans?.revision !== commit.spansRevision;
}

/** The files of the chunks, without the repeated runs and spans. If these can't be taken out of a chunk, they are stored twice. */
async function sourcesOnce(commit: Commit, chunks: readonly Chunk[]): Promise<Source[]> {
  const { context, table, repeated, leftOut } = commit;
  commit.spansRevision = table.repeatedSpans?.revision;
  commit.copies = 0;
  const copies = (await table.repeatedSpans?.copiesIn(chunks.flatMap(({ files }) => files))) ?? new Map();
  const { encoder, logger } = context;
  const { state, tenant, name } = table;
  const { version, layout, planned } = state;
  const whole: Chunk[] = [];
  const sources: Source[] = [];
  for (const chunk of chunks) {
    const runs = chunk.stored.runs.filter((run) => repeated.has(run));
    if (runs.length === 0 && !chunk.files.some((file) => copies.has(file))) {
      whole.push(chunk);
      continue;
    }
    if (chunk.hasSeries)
      throw new ResendError('some of its points are stored already, and they are no longer in memory');
    try {
      const kept = await sourcesWithout(version, encoder, chunk, { runs: repeated, copies });
      sources.push(...kept.sources);
      commit.copies += kept.copies;
      for (const run of runs) leftOut.add(run);
    } catch (err) {
      logger.warn({ err, tenant, table: name }, 'repeated writes could not be left out, and are stored twice');
      whole.push(chunk);
    }
  }
  return [...(await sourcesOf({ layout, planned }, encoder, whole)), ...sources];
}

/** Tells waiting clients that these rows have reached a level. Returns whether any client waits. */
export function acknowledge(
  { table, contributions }: Pick<Commit, 'table' | 'contributions'>,
  level: LogStreamLevel,
): boolean {
  const { tenant, name, uuid: tableUuid } = table;
  const awaited = contributions.filter(({ part, chunks }) => part.log.isLive && part.awaitedLsn >= chunks[0]!.firstLsn);
  if (tableUuid === undefined) return false;
  for (const { part, chunks } of awaited)
    part.log.acknowledgeTable({ tenant, table: name, tableUuid }, level, chunks.at(-1)!.lastLsn);
  return awaited.length > 0;
}

/**
 * The minimum for how long a commit may wait for the catalog before its files are stored again, whatever the
 * configuration says.
 */
const filesMsMin = 60_000;

/** The rows can be committed only if their acceptor sends them again. */
class ResendError extends Error {
  override readonly name = 'ResendError';
}

/**
 * Whether some of the rows were dropped since the commit began, for example because their acceptor restarted.
 * The commit may then fail because their hot files are deleted. The remaining rows must not be set aside for that:
 * the next commit takes them.
 */
const hasDroppedRows = (contributions: readonly Contribution[]): boolean =>
  contributions.some(({ part, chunks }) => !part.log.isLive || chunks.some((chunk) => chunk.state !== 'hot'));

/**
 * Rows that can't be committed must not delay the WALs. They are discarded with their table, sent again, or set aside.
 */
async function release({ table, contributions, isUncertain }: Commit, error: Error): Promise<void> {
  if (error instanceof ResendError) return endAll(contributions, error.message);
  if ((await table.drops.discardIfDropped()) || hasDroppedRows(contributions)) return;
  // Another writer has committed these rows, or has given a column another type. When the rows arrive again, they are
  // converted to it.
  const mayFit = isUnstorable(error) || error instanceof LsnMovedError;
  if (mayFit && table.retries.commit.recordFailure(error) === 'retry') {
    const moved =
      error instanceof LsnMovedError ? contributions.filter(({ part }) => hasMoved(part, error)) : contributions;
    return endAll(moved, error.message);
  }
  for (const contribution of contributions) await table.commits.giveUp(contribution, error, isUncertain);
}

const hasMoved = (part: LogTable, { committedLsns }: LsnMovedError): boolean =>
  !sameCommittedLsn(committedLsns[part.log.logId], part.committedLsn);

/** How long a commit may wait for the catalog. */
const catalogMsMax = 120_000;

const retryOptions = ({ context: { logger, stopping, metrics }, table, contributions, slot }: Commit) => ({
  what: `commit to ${table.tenant}.${table.name}`,
  logger,
  signal: stopping,
  onFailure: () => metrics.failed('commit'),
  isFinal: async (error: unknown) =>
    isUnstorable(error) ||
    error instanceof LsnMovedError ||
    error instanceof ResendError ||
    error instanceof RepeatedWritesError ||
    (await table.drops.isDropped()) ||
    hasDroppedRows(contributions) ||
    table.retries.commit.recordFailure(error) === 'give-up',
  pause: (wait: () => Promise<void>) => slot.pause(wait),
});

/** Stores the rows of the chunks as files with the table's columns. */
async function store(commit: Commit): Promise<ColdFile[]> {
  const { context, table, contributions } = commit;
  const { stopping } = context;
  const { state } = table;
  const options = retryOptions(commit);
  const chunks = contributions.flatMap((contribution) => contribution.chunks);
  const schemas = unionFields(chunks.flatMap((chunk) => chunk.schemas));
  const evolve = async () => {
    // A signal's rows name their columns. Another engine may have dropped or renamed one before they were sent.
    if (state.signal || !state.isConfirmed) await state.catchUp();
    if (!state.isConfirmed) throw new TableGoneError(table.tenant, table.name);
    for (const schema of schemas) await state.evolve(schema, stopping);
  };
  await keepTrying(() => table.catalogLock.run(() => within(catalogMsMax, options.what, evolve)), options);
  await keepTrying(() => context.keys.prepare(state.metadata), options);
  return keepTrying(async () => {
    await within(catalogMsMax, options.what, () => findRepeated(commit, state.metadata));
    return storeChunks(commit, chunks, options.isFinal);
  }, options);
}

function storeChunks(commit: Commit, chunks: readonly Chunk[], isFinal: IsFinal): Promise<ColdFile[]> {
  const { context, table, repeated, leftOut } = commit;
  const { metadata } = table.state;
  const { inHead = [], others = [] } = Object.groupBy(chunks, ({ points }) => (points ? 'inHead' : 'others'));
  const { config } = context;
  const wasHeld = rationsCommits(config) && others.some(({ since, madeAt }) => madeAt - since > config.trickleMs / 2);
  // After a renaming, compaction only copies row groups, so it can't make up for a trace-id filter.
  const isTrickle = wasHeld && !hasRenamedColumns(metadata);
  leftOut.clear();
  for (const { runs } of inHead) for (const run of runs) if (repeated.has(run)) leftOut.add(run);
  return allOrNone(context, async (cold) => {
    cold.push(...(await storeGenerations(context, table.state, inHead, { repeated, isFinal })));
    cold.push(...(await storeSources(context, metadata, await sourcesOnce(commit, others), { isFinal, isTrickle })));
  });
}

async function appendOrDiscard(commit: Commit, cold: readonly ColdFile[]): Promise<boolean> {
  const { context, table, contributions } = commit;
  const options = retryOptions(commit);
  const { orphanAgeMsMin, deleteGraceMs } = context.config;
  const outdatedAt = performance.now() + Math.min(orphanAgeMsMin / 2, Math.max(deleteGraceMs, filesMsMin));
  const attempt = () => {
    // Files that no snapshot lists are deleted when they are old enough.
    if (performance.now() > outdatedAt) throw new ResendError('its files have waited too long for the commit');
    return table.catalogLock.run(async () => {
      const isCommitted = await within(catalogMsMax, options.what, () => append(commit, cold));
      // The expected committed LSNs are updated here and not in `append`, which keeps running after a timeout. If it
      // updated them late, the retry would take the table for unchanged and add the same rows again.
      if (isCommitted)
        for (const contribution of contributions) contribution.part.committedLsn = committedLsnAfter(contribution);
      return isCommitted;
    });
  };
  try {
    const isCommitted = await keepTrying(attempt, {
      ...options,
      isFinal: (error) => {
        commit.isUncertain ||= !isClearNo(error);
        if (commit.isUncertain)
          for (const { chunks } of contributions) for (const chunk of chunks) chunk.mayBeCommitted = true;
        return options.isFinal(error);
      },
    });
    if (isCommitted) return true;
    await discard();
    return false;
  } catch (error) {
    await discard();
    throw error;
  }

  /**
   * If an attempt failed without a definite answer, it may have succeeded or still succeed, so its files are needed.
   * Files that clients were told about stay until their rows have certainly been sent again, which is when orphans are
   * deleted. Nobody looks for orphans of a dropped table.
   */
  async function discard(): Promise<void> {
    const files = cold.flatMap(({ keys }) => keys);
    if (commit.isUncertain) context.logger.warn({ files }, 'a commit may have succeeded or not: keeping its files');
    else if (!commit.isAcknowledged || table.drops.isGone) await discardColdFiles(context, cold);
  }
}

const committedLsnAfter = ({ part, chunks }: Contribution): CommittedLsn => ({
  epoch: part.log.epoch,
  lsn: chunks.at(-1)!.lastLsn,
});

/** Whether an error means that nothing was committed. */
const isClearNo = (error: unknown): boolean =>
  error instanceof LsnMovedError ||
  error instanceof RepeatedWritesError ||
  isMissing(error) ||
  isCatalogError(error, 'TableDamagedException');

/**
 * Returns whether the files are in the table. If it is false, the files must not be in the table: a stream has ended in
 * the meantime, or the table was dropped and its rows were discarded.
 */
async function append(commit: Commit, cold: readonly ColdFile[]): Promise<boolean> {
  const { context, table, contributions, leftOut } = commit;
  if (hasDroppedRows(contributions)) return false;
  const { catalog, store, reader, stopping, now } = context;
  const { state, tenant: ns, name } = table;
  const committedLsns = Object.fromEntries(
    contributions.map((contribution) => [contribution.part.log.logId, committedLsnAfter(contribution)]),
  );
  const expectedLsns = Object.fromEntries(contributions.map(({ part }) => [part.log.logId, part.committedLsn]));
  const files = cold.map(({ dataFile }) => dataFile);
  const deletes = context.keys.deletesOf(state.metadata, files);
  const target = { catalog, store, ns, table: name, base: state.base, reader, now };
  const writes = table.committedWrites.recordOf(runsOf(contributions).filter(({ run }) => !leftOut.has(run)));
  const updates = async (base: TableMetadata) => {
    if (await findRepeated(commit, base)) throw new RepeatedWritesError('the table has some of these writes already');
    return [];
  };
  const change = { ...target, files, deletes, committedLsns, expectedLsns, ...writes, updates };
  try {
    const result = await appendFiles({ ...change, signal: stopping, retry: commitRetry });
    state.update(result);
    table.repeatedSpans?.noteOwn(result.snapshotId);
    if (writes) table.committedWrites.noteOwn(result.snapshotId, writes);
  } catch (error) {
    if (!(error instanceof LsnMovedError)) throw error;
    // An earlier attempt without a definite answer may have succeeded.
    if (
      !Object.entries(committedLsns).every(([log, committedLsn]) =>
        sameCommittedLsn(error.committedLsns[log], committedLsn),
      )
    )
      throw error;
    await state.refresh();
  }
  return true;
}

function endAll(contributions: readonly Contribution[], reason: string): void {
  for (const { part } of contributions) part.log.end(new GrpcError(Status.ABORTED, `log ${part.log.logId}: ${reason}`));
}

function report(
  { context: { metrics, logger }, table: { tenant, name }, contributions, leftOut, copies }: Commit,
  cold: readonly ColdFile[],
  seconds: number,
): void {
  const skipped = [...leftOut].reduce((sum, run) => sum + run.rows, copies);
  const rows = contributions.flatMap(({ chunks }) => chunks).reduce((sum, chunk) => sum + chunk.rows, 0) - skipped;
  metrics.skipped(skipped);
  const bytes = cold.reduce((sum, { dataFile }) => sum + dataFile['file-size-in-bytes'], 0);
  metrics.committed(name, rows, bytes, seconds);
  logger.debug({ tenant, table: name, rows, bytes, files: cold.length, seconds }, 'committed');
}
