import type { LogQuery } from '@signaldb/logql';
import { type BoundedRange, isWithin, overlaps } from '@signaldb/query-kit/time';
import { type ScanOptions, scanLogs } from '../search/search-logs.ts';
import type { Run } from '../select/run.ts';
import type { StreamList, SummaryQuery } from '../summary/add-summaries.ts';

interface Options extends ScanOptions, Partial<Pick<SummaryQuery, 'names' | 'readsStreamLabel'>> {
  /** Set if only the labels of the lines matter, and not their number. */
  readonly addStreams?: StreamList['addStreams'];
  /** The buckets are the numbers of these steps in Unix time. Without them, there is the bucket 0. */
  readonly stepMs?: number | undefined;
}

/** As `scanLogs`, but the lines that a summary or roll-up has go to `open` instead. */
export async function* scanUnsummarized(query: LogQuery, options: Options, run: Run, open: SummaryQuery['open']) {
  const { startNs, endNs, names = [], stepMs, readsStreamLabel, addStreams } = options;
  const range = { min: startNs, max: endNs - 1n };
  const stepOf = (ns: bigint) => (stepMs === undefined ? 0 : Number(ns / 1_000_000n / BigInt(stepMs)));
  const bucketOf = (times: BoundedRange) => {
    if (!overlaps(times, range)) return -1;
    return isWithin(times, range) && stepOf(times.min) === stepOf(times.max) ? stepOf(times.min) : undefined;
  };
  const list = addStreams && { times: range, addStreams };
  yield* scanLogs(query, options, run, { names, readsStreamLabel, list, needsBytes: !list, bucketOf, open });
}
