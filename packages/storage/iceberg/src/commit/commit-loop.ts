import { setTimeout as delay } from 'node:timers/promises';
import { isNotFound } from '@signaldb/object-store';
import { backoffMs, retry } from '@signaldb/runtime/async';
import type { Catalog, CommitRequest, LoadTableResult } from '../catalog/catalog.ts';
import { CatalogError, isCatalogError } from '../catalog-error.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';

export interface RetryOptions {
  /** The number of consecutive conflicts after which the caller gets CommitFailedException. Default 30. */
  readonly attemptsMax?: number;
  /** How long to determine an unknown outcome before the caller gets CommitStateUnknownException. Default 60 s. */
  readonly unknownMsMax?: number;
  /** The greatest pause before the second attempt. It doubles up to `pauseMsMax`. Default 10 ms. */
  readonly pauseMs?: number;
  /** Default 1 s. */
  readonly pauseMsMax?: number;
  readonly random?: () => number;
}

/** A commit that was prepared for one version of the table. */
export interface CommitAttempt {
  readonly request: CommitRequest;
  /** Whether this attempt or an earlier one of the same commit is part of the table. Default: false. */
  isCommitted?(metadata: TableMetadata): boolean;
  /** Deletes the files that only this attempt needs. */
  discard?(): Promise<void>;
}

export interface CommitLoopOptions {
  readonly catalog: Catalog;
  readonly namespace: string;
  readonly table: string;
  /** The table as the caller knows it, which saves loading it. It may be outdated. */
  readonly base?: LoadTableResult | undefined;
  readonly retry?: RetryOptions | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Prepares the commit. Returns undefined if there is nothing to do. An exception ends the loop. */
  prepare(base: TableMetadata): Promise<CommitAttempt | undefined>;
}

export interface CommitLoopResult extends LoadTableResult {
  /** False if there was nothing to do. */
  readonly committed: boolean;
}

/**
 * Commits exactly once. After a conflict, the commit is prepared again for the changed table, after a random pause. If
 * the outcome is unknown, the table is loaded, and the attempt is repeated only if it isn't part of the table. The
 * files of such an attempt are kept, because its request may still arrive. It will then either fail, because the table
 * has changed, or be the commit.
 */
export async function commitWithRetry(options: CommitLoopOptions): Promise<CommitLoopResult> {
  const { catalog, namespace, table } = options;
  const { attemptsMax = 30, unknownMsMax = 60_000 } = options.retry ?? {};
  let base = options.base ?? (await catalog.loadTable(namespace, table));
  const unknown: CommitAttempt[] = [];
  for (let count = 1; ; count++) {
    options.signal?.throwIfAborted();
    if (unknown.some((attempt) => attempt.isCommitted?.(base.metadata))) return { ...base, committed: true };
    let attempt: CommitAttempt | undefined;
    try {
      attempt = await options.prepare(base.metadata);
    } catch (error) {
      // Another program may have expired the known snapshot, and deleted its manifests.
      if (!isNotFound(error) || count >= attemptsMax) throw error;
      const now = sameTable(base, await reload(options, unknown.length > 0 ? unknownMsMax : 0), options);
      if (now.metadata['current-snapshot-id'] === base.metadata['current-snapshot-id']) throw error;
      base = now;
      continue;
    }
    if (!attempt) return { ...base, committed: unknown.length > 0 };
    try {
      return { ...(await catalog.commitTable(namespace, table, attempt.request)), committed: true };
    } catch (error) {
      if (isUnknown(error)) unknown.push(attempt);
      else await attempt.discard?.();
      if (!isUnknown(error) && !isCatalogError(error, 'CommitFailedException')) throw error;
      if (count >= attemptsMax) throw error;
    }
    await delay(backoffMs(count - 1, backoffOf(options.retry)), undefined, { signal: options.signal });
    base = sameTable(base, await reload(options, unknown.length > 0 ? unknownMsMax : 0), options);
  }
}

/** If a table was dropped and created again in the meantime, the commit isn't meant for the new one. */
function sameTable(
  before: LoadTableResult,
  now: LoadTableResult,
  { namespace, table }: CommitLoopOptions,
): LoadTableResult {
  if (now.metadata['table-uuid'] === before.metadata['table-uuid']) return now;
  throw new CatalogError(
    'NoSuchTableException',
    `Table ${namespace}.${table} was dropped, there is another of its name`,
  );
}

/** Only a clear refusal by the catalog means that the commit had no effect. */
function isUnknown(error: unknown): boolean {
  return !(error instanceof CatalogError) || error.status >= 500;
}

/** Loads the current table. While an outcome is unknown, this is repeated if the catalog doesn't answer. */
async function reload(options: CommitLoopOptions, retryMsMax: number): Promise<LoadTableResult> {
  const { catalog, namespace, table, signal } = options;
  const when = (error: unknown) => isUnknown(error) && !isCatalogError(error, 'TableDamagedException');
  const backoff = backoffOf(options.retry);
  return retry(() => catalog.loadTable(namespace, table), { when, msMax: retryMsMax, backoff, signal }).catch(
    (cause) => {
      const message = `Whether the commit to ${namespace}.${table} took effect isn't known`;
      const isDecided = retryMsMax === 0 || signal?.aborted || !when(cause);
      throw isDecided ? cause : new CatalogError('CommitStateUnknownException', message, { cause });
    },
  );
}

const backoffOf = ({ pauseMs = 10, pauseMsMax = 1_000, random = Math.random }: RetryOptions = {}) => ({
  firstMs: pauseMs,
  maxMs: pauseMsMax,
  random,
});
