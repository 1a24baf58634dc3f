// What the views that scan spans share: how much of a range they read, and the spansets of a search. Files aren't sorted
// by service, so a scan reads the spans of all services. It takes about 0.3 s for a million.
import { type Series, sumOf } from '../model/series.ts';
import { fittedStep, overviewStep, secondsOf } from '../model/time-range.ts';
import type { Attributes } from '../model/traces/span-tree.ts';
import { type Period, samplePeriod } from './samples.ts';
import { type FoundTrace, labelsOf, type Source, spanCounts } from './source.ts';

/** The size of a sample. Up to twice as many spans are read whole. */
export const sampledSpansMax = 2_000_000;

/** A step for which the server's summaries have counts. They may lack steps below a minute. */
export const summaryStep = (range: Period): number =>
  Math.max(overviewStep(range, fittedStep(range, 120)), range.toMs - range.fromMs > 600_000 ? 60 : 0);

/** The spans of all services, in each step. */
export const loadSpanRows = async (source: Source): Promise<Series['points']> =>
  sumOf((await spanCounts(source, '{} | count_over_time()', summaryStep(source))).series);

/** The period with the newest spans, if the range has too many to scan. */
export async function sampleOfSpans(source: Source, rowsMax = sampledSpansMax): Promise<Period | undefined> {
  const [rows, stepSeconds] = [await loadSpanRows(source), summaryStep(source)];
  const period = samplePeriod(source, { rows, wanted: new Map(), stepSeconds, rowsMax });
  if (!period) return undefined;
  // A single step may be many times as large as a sample.
  const lastRows = rows.get(Math.ceil(period.toMs / 1000 / stepSeconds) * stepSeconds) ?? 0;
  const lengthMs = Math.ceil((stepSeconds * rowsMax) / lastRows) * 1000;
  return lastRows > rowsMax ? { ...period, fromMs: Math.max(period.fromMs, period.toMs - lengthMs) } : period;
}

/** Whether a span of any service may have one of these attributes. A condition would make this a scan. */
export async function hasAttribute(source: Source, names: readonly string[]): Promise<boolean> {
  const params = { scope: 'span', ...secondsOf(source) };
  const { scopes = [] } = await source.get<{ scopes?: { tags?: string[] }[] }>('api/v2/search/tags', params);
  return scopes.some(({ tags = [] }) => tags.some((tag) => names.includes(tag)));
}

/** The spansets of a trace that a search with `by(fields)` has found, each with its values and its earliest span. */
export function spansetsOf({ traceID, spanSets = [] }: FoundTrace, fields: readonly string[]) {
  return spanSets.flatMap((set) => {
    const { spans = [], matched = 1, attributes } = set as typeof set & { matched?: number; attributes?: Attributes };
    const labels = labelsOf(attributes);
    const values = fields.map((field) => labels[`by(${field})`] ?? '');
    return spans.slice(0, 1).map((span) => ({ traceId: traceID.padStart(32, '0'), span, matched, values }));
  });
}
