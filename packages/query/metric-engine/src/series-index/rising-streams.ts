// Finds the long streams of a row group that have no counter reset. `rate` needs only a few of their samples.
import type { Column, Columns, RowGroup } from '@signaldb/columns';
import { countOf, isStaleCode, withFlags } from '../rows/cells.ts';
import type { Metric } from '../rows/metric.ts';
import type { GroupIndex, IndexData } from './group-index.ts';

/** Shorter runs are always copied whole. */
export const thinnedRowsMin = 128;

/** Whether no element is null, NaN, or less than the one that is `stride` before it. */
function neverDecreases(column: Column | undefined, from: number, to: number, stride = 1): boolean {
  if (!column) return false;
  const { codes, values } = column;
  if (codes.subarray(from, to).includes(0)) return false;
  let i = from + stride;
  if (values.kind === 'double') {
    const { doubles } = values;
    while (i < to && doubles[codes[i]!]! >= doubles[codes[i - stride]!]!) i++;
  } else if (values.kind === 'long') {
    const { words } = values;
    while (i < to && countOf(words, codes[i]!) >= countOf(words, codes[i - stride]!)) i++;
  }
  return i === to;
}

function bucketsNeverDecrease(column: Column | undefined, from: number, to: number): boolean {
  const offsets = column?.lists[0];
  if (!offsets) return false;
  const buckets = offsets[from + 1]! - offsets[from]!;
  for (let row = from; row < to; row++) if (offsets[row + 1]! - offsets[row]! !== buckets) return false;
  return neverDecreases(column, offsets[from]!, offsets[to]!, buckets);
}

function isRising({ kind, hasSum }: Metric, columns: Columns, from: number, to: number): boolean {
  const flags = columns.get('flags');
  if (flags?.codes.subarray(from, to).some((code) => isStaleCode(flags.values, code))) return false;
  if (kind === 'float') return neverDecreases(columns.get('value'), from, to);
  return (
    neverDecreases(columns.get('count'), from, to) &&
    (!hasSum || neverDecreases(columns.get('sum'), from, to)) &&
    bucketsNeverDecrease(columns.get('bucket_counts'), from, to)
  );
}

/** Remote write often has no types. */
const mayBeCounter = ({ kind, type, isDelta, isVerbatim }: Metric): boolean =>
  !isDelta && (kind === 'classic' || (kind === 'float' && (isVerbatim || type !== 'gauge')));

/** Reads the group's values only if it has a long stream that may be a counter. */
export async function findRising(group: RowGroup, { summary, data }: GroupIndex): Promise<IndexData['isRising']> {
  const { metricStarts, rowStarts, rowCounts } = data;
  if (data.order.length > 0 || !data.isAscending) return undefined;
  const rising = new Uint8Array(rowCounts.length);
  let columns: Columns | undefined;
  for (const [i, metric] of summary.metrics.entries())
    for (let stream = metricStarts[i]!; stream < metricStarts[i + 1]!; stream++) {
      if (rowCounts[stream]! < thinnedRowsMin || !mayBeCounter(metric)) continue;
      columns ??= await group.read(withFlags(group, ['value', 'count', 'sum', 'bucket_counts']));
      rising[stream] = Number(isRising(metric, columns, rowStarts[stream]!, rowStarts[stream]! + rowCounts[stream]!));
    }
  return rising.includes(1) ? rising.join('') : undefined;
}
