// If rows were set aside and their acknowledgement was lost, they are sent again when the WAL's next stream begins.

import type { Membership } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { orAfter, succeeds } from '@signaldb/runtime/async';
import type { SetAsideFile } from '@signaldb/tables/set-aside';
import { keepTrying } from '../pacing/retry.ts';
import { isTransient } from '../pacing/retry-budget.ts';
import type { LogStream } from '../rows/log-stream.ts';
import { rangeWith } from '../rows/lsn-range.ts';
import type { WriterContext } from '../writer-context.ts';

/**
 * Starts to look for rows of a WAL that earlier streams have set aside, perhaps at another writer. If the object store
 * fails, and had no such rows before, the stream assumes that there are none. If that was wrong, it ends.
 * @param wereRowsRestored whether a table has got rows of the WAL from such files since the stream opened it
 */
export function learnSetAside(context: WriterContext, log: LogStream, wereRowsRestored: () => Promise<boolean>): void {
  const { setAsideFiles, logger, store, copies } = context;
  const retrying = { what: 'looking for rows that were set aside', logger, signal: log.ended };
  const failure = Promise.withResolvers<never>();
  const listing = keepTrying(() => setAsideFiles.refresh(), { ...retrying, onFailure: failure.reject }).then(() =>
    setAsideFiles.all().filter(({ logId }) => logId === log.logId),
  );

  async function confirm(): Promise<void> {
    if (
      (await listing).length > 0 ||
      (await keepTrying(wereRowsRestored, { ...retrying, isFinal: (error) => !isTransient(error) }))
    )
      throw new Error('rows of it were set aside before the object store failed');
    log.unconfirmed = undefined;
  }

  async function learn(): Promise<void> {
    let isListed = await succeeds(Promise.race([store.health?.unlessFailing(listing) ?? listing, failure.promise]));
    while (!isListed && !(await copies?.wasNothingSetAside()))
      isListed = (await orAfter(listing, askAgainMs)) !== undefined;
    if (!isListed)
      log.unconfirmed = confirm().catch(({ message }) =>
        log.end(new GrpcError(Status.ABORTED, `log ${log.logId}: ${message}`)),
      );
    log.earlierSetAside = isListed ? await listing : [];
  }

  log.setAsideListed = learn();
  log.setAsideListed.catch(() => {}); // The stream has ended.
}

/** A new writer may not know the others yet. */
const askAgainMs = 1000;

/**
 * Looks for rows that were set aside whenever a WAL was drained. Queries then no longer ask the writer that received
 * the WAL, so the other writers have to know about these rows.
 */
export function learnSetAsideOfDrained(
  { setAsideFiles, logger }: WriterContext,
  membership: Pick<Membership, 'onChange'>,
): void {
  let known = '';
  membership.onChange(({ logs }) => {
    const drained = logs.flatMap((log) => (log.drained ? [`${log.logId} ${log.epoch}`] : [])).join();
    if (drained === known) return;
    known = drained;
    setAsideFiles.refresh().catch((err) => logger.debug({ err }, 'rows that were set aside cannot be listed'));
  });
}

export interface ResumedTable {
  readonly log: LogStream;
  readonly tenant: string;
  readonly name: string;
  readonly uuid: string | undefined;
  /** Rows up to this LSN won't be sent again. */
  readonly afterLsn: number;
}

/**
 * Files with rows of a WAL and table, as of the beginning of the stream. Files with rows that the acceptor has lost are
 * left out, because these rows can't be sent again. Rejects with the reason for which the stream has ended.
 */
export async function setAsideBefore({
  log,
  tenant,
  name,
  uuid,
}: Omit<ResumedTable, 'afterLsn'>): Promise<SetAsideFile[]> {
  await log.setAsideListed;
  return log.earlierSetAside!.filter(
    (file) =>
      file.tenant === tenant &&
      (uuid === undefined ? file.table === name : file.tableUuid === uuid) &&
      !rangeWith(log.lostLsns, file.lastLsn) &&
      !log.setAsideKeys.has(file.key), // This stream has replaced it.
  );
}

/**
 * Ensures that no row of a WAL is both in its table and in a set-aside file. Deletes the files whose rows will all be
 * sent again. Returns the last LSN of a file of which only some rows will be sent again: these must be skipped. Throws
 * ObjectStoreError, or the reason for which the stream has ended.
 */
export async function resumeSetAside({ setAsideFiles }: WriterContext, table: ResumedTable): Promise<number> {
  const { afterLsn } = table;
  const files = await setAsideBefore(table);
  const again = files.filter(({ firstLsn }) => firstLsn > afterLsn);
  if (again.length > 0) await setAsideFiles.delete(again.map(({ key }) => key));
  return Math.max(0, ...files.filter((file) => !again.includes(file)).map(({ lastLsn }) => lastLsn));
}
