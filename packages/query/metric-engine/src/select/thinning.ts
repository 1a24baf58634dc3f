// Thinning copies only those samples of a long run that the query uses: see `UsedSamples`.
import type { UsedSamples } from '@signaldb/promql';
import { startOfTick } from '../series-index/group-index.ts';
import { thinnedRowsMin } from '../series-index/rising-streams.ts';
import type { Plan, PlannedRead } from './plan.ts';

/** Which runs of a plan may be thinned, and how. */
export interface Thinning {
  readonly used: UsedSamples;
  /** For each run of a read, 1 if it may. */
  readonly runs: ReadonlyMap<PlannedRead, Uint8Array>;
}

const beforeFirstMs = (read: PlannedRead, run: number): number => startOfTick(read, read.ticks[run]! >>> 16) - 1;
const afterLastMs = (read: PlannedRead, run: number): number => startOfTick(read, (read.ticks[run]! & 0xffff) + 1) + 1;

/**
 * A run qualifies if its stream has no other samples within its times, as it may after late or repeated writes.
 * @param needsAll whether a stream's samples are merged or compared before the evaluator gets them
 */
export function thinningOf(
  { found, reads, heads }: Plan & { readonly heads: { readonly firstTimeMs: number } },
  used: UsedSamples | undefined,
  needsAll: (stream: number) => boolean,
): Thinning | undefined {
  if (!used || !reads.some(({ group, lengths }) => group.stored && lengths.some((rows) => rows >= thinnedRowsMin)))
    return undefined;
  const runs = new Map<PlannedRead, Uint8Array>();
  const latestMs = new Float64Array(found.metrics.length).fill(-Infinity);
  for (const read of reads) {
    const { streams, lengths, rising } = read;
    const qualifies = new Uint8Array(streams.length);
    runs.set(read, qualifies);
    for (let run = 0; run < streams.length; run++) {
      const stream = streams[run]!;
      const isSuitable = lengths[run]! >= thinnedRowsMin && (rising[run] === 1 || !used.needsRising) && !needsAll(stream);
      if (isSuitable && beforeFirstMs(read, run) > latestMs[stream]!) qualifies[run] = 1;
      latestMs[stream] = Math.max(latestMs[stream]!, afterLastMs(read, run));
    }
  }
  const earliestMs = latestMs.fill(heads.firstTimeMs);
  for (const read of reads.toReversed())
    for (let run = read.streams.length - 1, qualifies = runs.get(read)!; run >= 0; run--) {
      const stream = read.streams[run]!;
      if (afterLastMs(read, run) >= earliestMs[stream]!) qualifies[run] = 0;
      earliestMs[stream] = Math.min(earliestMs[stream]!, beforeFirstMs(read, run));
    }
  return { used, runs };
}
