// The patterns of log lines, and which of them are new.
import { type Period, samplePeriod } from '../analysis/samples.ts';
import { hasPattern } from '../model/log-text.ts';
import { quote } from '../model/queries.ts';
import { sumOf, totalOf } from '../model/series.ts';
import { fittedStep, secondsOf } from '../model/time-range.ts';
import { getJson } from './http.ts';
import { logLines, logSeries, nsOfMs, volumeQuery } from './loki.ts';
import { view } from './view.ts';

export interface LogPattern {
  readonly pattern: string;
  readonly level: string;
  readonly count: number;
  /** For every step of the range, by the time at which it ends. */
  readonly points: ReadonlyMap<number, number>;
}

const [trendSteps, sampledLines, roundsMax] = [40, 1000, 12];

/** The server takes about 1.5 s for the patterns of a million lines. */
const minedLinesMax = 150_000;

/** The period with the newest lines of a query, if the range has many. */
export async function sampleForPatterns(query: string, signal: AbortSignal): Promise<Period | undefined> {
  const { stepSeconds } = view.range;
  const rows = sumOf(await logSeries(volumeQuery(query), signal));
  return samplePeriod(view.range, { rows, wanted: new Map(), stepSeconds, rowsMax: minedLinesMax });
}

export async function logPatterns(query: string, period: Period, signal: AbortSignal): Promise<LogPattern[]> {
  type Found = { data: { pattern: string; level: string; samples: [number, number][] }[] };
  const { start, end } = secondsOf(period);
  const step = fittedStep(period, trendSteps);
  const { data } = await getJson<Found>('loki/api/v1/patterns', { query, start, end, step }, signal);
  const zeros: [number, number][] = [];
  for (let time = start - (start % step); time < end; time += step) zeros.push([time, 0]);
  return data.map(({ pattern, level, samples }) => {
    const points = new Map([...zeros, ...samples].map(([time, count]) => [time + step, count]));
    return { pattern, level, points, count: totalOf([{ points }]) };
  });
}

/** A pattern is new if no line had it in this time before the range: as long as the range, and at least an hour. */
export const baselineMs = (): number => Math.max(3_600_000, view.range.toMs - view.range.fromMs);

/**
 * The patterns that no earlier line has. Undefined if there are no earlier lines. Patterns that are detected in two
 * ranges differ by chance, so this searches for the lines themselves: each round strikes out the patterns of the lines
 * that it finds, until a search for the rest finds nothing.
 */
export async function newPatterns(query: string, patterns: readonly string[], signal: AbortSignal) {
  const { fromMs } = view.range;
  const range = { startNs: nsOfMs(fromMs - baselineMs()), endNs: nsOfMs(fromMs), limit: sampledLines };
  let unseen = [...new Set(patterns)];
  for (let round = 0; round < roundsMax && unseen.length > 0; round++) {
    const filter = round === 0 ? '' : `\n|> ${unseen.map(quote).join(' or ')}`;
    const lines = await logLines(query + filter, range, signal);
    if (round === 0 && lines.length === 0) return undefined;
    unseen = unseen.filter((pattern) => !lines.some(({ stored }) => hasPattern(stored, pattern)));
    if (lines.length < sampledLines) return new Set(unseen);
  }
  const isNew = async (pattern: string) =>
    (await logLines(`${query}\n|> ${quote(pattern)}`, { ...range, limit: 1 }, signal)).length === 0;
  const found = new Set<string>();
  for (const pattern of unseen) if (await isNew(pattern)) found.add(pattern);
  return found;
}
