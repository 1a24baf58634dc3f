// Thinning copies only those samples of a long run that the query uses: see `UsedSamples`.
import type { UsedSamples } from '@signaldb/promql';
import { severalStarts, startOfTick } from '../series-index/group-index.ts';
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

/** Samples that are merged or compared before the evaluator gets them are all needed. */
function isSuitable(found: Plan['found'], read: PlannedRead, run: number, { needsRising }: UsedSamples): boolean {
  const stream = read.streams[run]!;
  if (read.lengths[run]! < thinnedRowsMin || (needsRising && read.rising[run] === 0)) return false;
  return read.startKeys[run] !== severalStarts && !found.isShared(stream) && !found.metrics[stream]!.metric.isDelta;
}

/**
 * A run qualifies only if its stream has no other samples within its times, as it may after late or repeated writes.
 * @param headsStartMs no sample of a head is earlier
 */
export function thinningOf(
  { found, reads }: Plan,
  headsStartMs: number,
  used: UsedSamples | undefined,
): Thinning | undefined {
  if (!used || !reads.some(({ group, lengths }) => group.stored && lengths.some((rows) => rows >= thinnedRowsMin)))
    return undefined;
  const runs = new Map<PlannedRead, Uint8Array>();
  const latestMs = new Float64Array(found.metrics.length).fill(-Infinity);
  for (const read of reads) {
    const { streams } = read;
    const qualifies = new Uint8Array(streams.length);
    runs.set(read, qualifies);
    for (let run = 0; run < streams.length; run++) {
      const stream = streams[run]!;
      if (isSuitable(found, read, run, used) && beforeFirstMs(read, run) > latestMs[stream]!) qualifies[run] = 1;
      latestMs[stream] = Math.max(latestMs[stream]!, afterLastMs(read, run));
    }
  }
  const earliestMs = latestMs.fill(headsStartMs);
  for (const read of reads.toReversed())
    for (let run = read.streams.length - 1, qualifies = runs.get(read)!; run >= 0; run--) {
      const stream = read.streams[run]!;
      if (afterLastMs(read, run) >= earliestMs[stream]!) qualifies[run] = 0;
      earliestMs[stream] = Math.min(earliestMs[stream]!, beforeFirstMs(read, run));
    }
  return { used, runs };
}
