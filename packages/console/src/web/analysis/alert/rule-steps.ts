// The values of a TraceQL rule over a range. Summaries and roll-ups count spans at their start, so counting hours of them
// at their end would scan them all. So only the minutes that explain an alert are counted at their end.
import { countedAtStart } from '../../model/alerts/rule-expression.ts';
import { type Series, seriesName } from '../../model/series.ts';
import { type Source, spanSteps } from '../source.ts';

const byEndsMs = 15 * 60_000;

/** The 15 minutes before the range's end, and around an alert's start, have the rule's own query. */
export async function ruleSteps(
  source: Source,
  query: string,
  stepSeconds: number,
  sinceMs?: number,
): Promise<Series[]> {
  const [stepMs, atStart] = [1000 * stepSeconds, countedAtStart(query)];
  if (atStart === query) return (await spanSteps(source, query, stepSeconds)).series;
  const borderAt = (ms: number): number => Math.floor(ms / stepMs) * stepMs;
  const byEnds = [source.toMs, ...(sinceMs === undefined ? [] : [sinceMs])].map((ms) => ({
    fromMs: borderAt(ms - byEndsMs),
    toMs: borderAt(ms + byEndsMs) + stepMs,
  }));
  const inner = byEnds
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((ms) => ms > source.fromMs && ms < source.toMs);
  const borders = [source.fromMs, ...new Set(inner.sort((a, b) => a - b)), source.toMs];
  async function partFrom(fromMs: number, i: number): Promise<Series[]> {
    const toMs = borders[i + 1]!;
    const isByEnds = byEnds.some((window) => fromMs >= window.fromMs && fromMs < window.toMs);
    const { series } = await spanSteps({ ...source, fromMs, toMs }, isByEnds ? query : atStart, stepSeconds);
    const isOwn = (ms: number): boolean => (i === 0 || ms > fromMs) && (toMs === source.toMs || ms <= toMs);
    return series.map(({ labels, points }) => ({
      labels,
      points: new Map([...points].filter(([time]) => isOwn(1000 * time))),
    }));
  }
  const parts = (await Promise.all(borders.slice(0, -1).map(partFrom))).flat();
  return Array.from(Map.groupBy(parts, ({ labels }) => seriesName(labels)).values(), (own) => ({
    labels: own[0]!.labels,
    points: new Map(own.flatMap(({ points }) => [...points])),
  }));
}
