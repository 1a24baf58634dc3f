import { bytesReader } from '@signaldb/parquet';
import { hull, type TimeRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import { openSummary } from '@signaldb/side-files/summary';
import type { SpanFile } from '../run/span-file.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { BlockInfo, SpanSummary } from '../run/summary-format.ts';
import { buildSummary } from '../summary/build-summary.ts';

export const summaryIn = (bytes: Uint8Array): Promise<SpanSummary> =>
  openSummary<BlockInfo>(async (start, end) => bytes.subarray(start, end), {
    cache: new Cache({ bytesMax: 1 << 26 }),
    key: '',
  });

export const summarize = async (parquet: Uint8Array): Promise<SpanSummary> =>
  summaryIn(await buildSummary(bytesReader(parquet)));

/** The file of some row groups, with the summary of the first. */
export const fileOf = (groups: readonly SpanGroup[]): SpanFile => ({
  key: groups.map(({ key }) => key).join(),
  times: groups.map(({ times }): TimeRange => times).reduce(hull),
  rows: groups.reduce((sum, { rows }) => sum + rows.rows, 0),
  bytes: 0,
  summary: async () => groups[0]!.summary?.(),
  groups: async () => groups,
});
