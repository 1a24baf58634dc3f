// While a team moves, a rule may run in both systems. Each evaluates it at other times, and the source adds its external
// labels. So the source's samples seem to be missing, and importing them would double the metric.
import { WireWriter, writeSeries } from '@signaldb/otlp';
import { valuesOf } from './protobuf.ts';
import { nameOf, parseSeries, type ReadSeries } from './remote-read.ts';
import type { IsExternal } from './series-selector.ts';
import type { Server } from './server.ts';
import type { Window } from './source.ts';
import { seriesKey } from './stored-series.ts';

/** For this long, PromQL takes a sample as the value of its series. */
const lookbackMs = 5 * 60_000;

/** The names of the metrics that the tenant's rules write. */
export async function recordedNames(target: Server): Promise<Set<string>> {
  type Rules = { data: { groups: { rules: { type: string; name: string }[] }[] } };
  const { data } = await target.json<Rules>('/prometheus/api/v1/rules', { params: { exclude_alerts: 'true' } });
  const rules = data.groups.flatMap((group) => group.rules);
  return new Set(rules.flatMap(({ type, name }) => (type === 'recording' ? [name] : ['ALERTS', 'ALERTS_FOR_STATE'])));
}

/** The time whose samples `findOverlaps` needs for a window. */
export const around = ({ startMs, endMs }: Window): Window => ({
  startMs: startMs - lookbackMs,
  endMs: endMs + lookbackMs,
});

/** A series of the source that a rule of SignalDB continues. */
export interface Overlap {
  /** The times of the samples that SignalDB's rule has written, in ascending order. */
  readonly recorded: readonly number[];
  /** The external labels that the rule's series lacks. */
  readonly lacks: readonly string[];
}

/**
 * Finds the stored samples that the source doesn't have, in the same series or in one with fewer external labels.
 * @param stored the result of `storedTimes`
 * @returns overlaps by the `seriesKey` of the source's series
 */
export function findOverlaps(
  series: readonly ReadSeries[],
  stored: ReadonlyMap<string, readonly number[]>,
  isExternal: IsExternal,
): Map<string, Overlap> {
  const bySeries = Map.groupBy(series, ({ labels }) => seriesKey(labels));
  const sourceTimes = new Map([...bySeries].map(([key, parts]) => [key, new Set(parts.flatMap(({ times }) => times))]));
  const storedLabels = [...stored.keys()].map((key) => new Map<string, string>(JSON.parse(key)));
  // The series of a metric have few different sets of label names.
  const shapes = new Map(
    storedLabels.map((labels) => [JSON.stringify([nameOf({ labels }), ...labels.keys()]), labels]),
  );
  const shapesByName = Map.groupBy(shapes.values(), (labels) => nameOf({ labels }));
  const overlaps = new Map<string, Overlap>();
  for (const one of series) {
    for (const shape of shapesByName.get(nameOf(one)) ?? []) {
      const lacks = [...one.labels.keys()].filter((name) => !shape.has(name));
      if (!lacks.every(isExternal)) continue;
      const key = seriesKey([...one.labels].filter(([name]) => shape.has(name)));
      const recorded = (stored.get(key) ?? []).filter((time) => !sourceTimes.get(key)?.has(time)).sort((a, b) => a - b);
      if (recorded.length > (overlaps.get(seriesKey(one.labels))?.recorded.length ?? 0))
        overlaps.set(seriesKey(one.labels), { recorded, lacks });
    }
  }
  return overlaps;
}

/** Whether SignalDB's rule gives the series a value at this time. */
export const isRecordedAt = ({ recorded }: Overlap, timeMs: number): boolean =>
  recorded.some((own) => own <= timeMs && timeMs - own < lookbackMs);

/**
 * Stale markers that end a series where a rule with other labels takes over from the imported samples. Without them, a
 * sum has both series for five minutes.
 */
export function handovers(
  { labels }: ReadSeries,
  importedMs: readonly number[],
  { recorded, lacks }: Overlap,
): ReadSeries[] {
  if (lacks.length === 0) return [];
  const nextOwn = (timeMs: number) => recorded.find((own) => own > timeMs && own - timeMs < lookbackMs) ?? [];
  const timestamps = [...new Set(importedMs.flatMap(nextOwn))];
  const out = new WireWriter();
  const values = timestamps.map(() => Number.NaN);
  writeSeries(out, { labels: Object.fromEntries(labels), timestamps, values }, { isNanStale: true });
  return valuesOf(Buffer.from(out.finish()), 1).map((series) => parseSeries(series, { startMs: 0, endMs: Infinity }));
}
