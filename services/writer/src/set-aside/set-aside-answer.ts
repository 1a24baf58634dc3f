// What a writer tells queries about rows that were set aside.

import type { HotFilesAnswer } from '@signaldb/protocol';
import { aborted } from '@signaldb/runtime/async';
import type { BoundedWait } from '../pacing/bounded-wait.ts';
import type { LogStream } from '../rows/log-stream.ts';
import type { WriterContext } from '../writer-context.ts';

/**
 * Rows that an earlier stream of a WAL has set aside are neither in hot files nor in the table, so they have to be
 * known by now.
 */
export async function awaitSetAside(
  logs: readonly LogStream[],
  until: BoundedWait,
  missing: Map<string, string>,
): Promise<void> {
  await Promise.race([Promise.allSettled(logs.map((log) => log.setAsideListed)), aborted(until.signal)]);
  for (const log of logs) {
    if (log.earlierSetAside === undefined)
      missing.set(log.logId, `it is not known yet whether rows of it were set aside${until.because}`);
  }
}

/**
 * Files that were set aside may have been restored by now. As long as there are any, queries cause a listing of the
 * object store this often.
 */
const setAsideMsMax = 5000;

/** The rows that the tenant's tables lack, whichever writer has set them aside. */
export function setAsideRows({ setAsideFiles, logger }: WriterContext, tenant: string): HotFilesAnswer['setAside'] {
  const missing = setAsideFiles.missingFor(tenant);
  if (missing.length > 0)
    setAsideFiles
      .refreshAfter(setAsideMsMax)
      .catch((err) => logger.debug({ err }, 'rows that were set aside cannot be listed'));
  return missing.map(({ isUncertain: uncertain, ...rows }) => ({ ...rows, uncertain }));
}
