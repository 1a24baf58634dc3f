// Chooses the spans whose ids a summary keeps, so that series have exemplars without a read of the data file.

import type { RowGroup } from '@signaldb/columns';
import { mix } from '@signaldb/hash';
import { nsPerSecond } from '@signaldb/query-kit/time';
import type { PartInput } from '@signaldb/side-files/summary';
import { readSpans, spanGroup } from '../run/span-group.ts';
import { countedSets, type SetName } from '../run/summary-format.ts';
import { spanReader } from '../spans/column-readers.ts';
import type { Grouping } from './grouping.ts';

/** An exemplar takes about 36 bytes. */
const spansPerExemplar = 200;

/**
 * From each row group, takes the longest span of each group of `services`, and then of random groups of `operations`.
 * @param base see `BlockInfo.base`
 */
export async function chooseExemplars(
  groups: readonly RowGroup[],
  sets: Readonly<Record<SetName, Grouping>>,
  { durations, base }: { readonly durations: Float64Array; readonly base: number },
): Promise<PartInput> {
  const chosen: { row: number; traceId: string; spanId: string; start: number }[] = [];
  let from = 0;
  for (const group of groups) {
    const to = from + group.rows;
    const longest = (set: SetName) => longestRows(sets[set], durations, from, to).sort((a, b) => mix(a) - mix(b));
    const wanted = Math.ceil(group.rows / spansPerExemplar);
    const first = longest('services');
    const rows = first.length >= wanted ? first : [...new Set([...first, ...longest('operations')])];
    const spans = await readSpans(spanGroup('', group), ['trace_id', 'span_id', 'start_time']);
    const describe = spanReader(spans);
    for (const row of rows.slice(0, wanted)) {
      const { traceId, spanId, startNs } = describe(row - from);
      chosen.push({ row, traceId, spanId, start: Number(startNs - BigInt(base) * nsPerSecond) });
    }
    from = to;
  }
  return {
    ...Object.fromEntries(
      countedSets.map((set) => [set, Uint32Array.from(chosen, ({ row }) => sets[set].ofRow[row]!)]),
    ),
    ids: chosen.map(({ traceId, spanId }) => `${traceId} ${spanId}`),
    starts: Float64Array.from(chosen, ({ start }) => start),
    durations: Float64Array.from(chosen, ({ row }) => durations[row]!),
  };
}

/** For each group with a span among some rows, the row of the longest one. Impossible durations are left out. */
function longestRows({ count, ofRow }: Grouping, durations: Float64Array, from: number, to: number): number[] {
  const rows = new Int32Array(count).fill(-1);
  const longest = new Float64Array(count).fill(-1);
  for (let row = from; row < to; row++) {
    if (durations[row]! <= longest[ofRow[row]!]! || durations[row]! > Number.MAX_SAFE_INTEGER) continue;
    longest[ofRow[row]!] = durations[row]!;
    rows[ofRow[row]!] = row;
  }
  return [...rows].filter((row) => row >= 0);
}
