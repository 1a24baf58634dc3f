// Reduces answers to what any two correct systems agree on. Times are only comparable if these summaries are.
import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';

/** Named amounts, such as `{ spans: 12 }`. */
export type Summary = Readonly<Record<string, number>>;

export type Summarize = (body: Buffer) => Summary;

interface Series {
  readonly labels: readonly { readonly key: string; readonly value: { readonly stringValue?: string } }[];
  readonly samples?: readonly { readonly value?: number | string }[];
}

export const searchLimit = 20;

/** Systems put spans at the edge of a step into different steps, which changes sums of ranked series a little. */
const toleranceOfPeers = 0.01;

const seriesOf = (body: Buffer): Series[] => JSON.parse(body.toString()).series ?? [];
const labelOf = ({ labels }: Series, name: string) => labels.find(({ key }) => key === name)?.value;
const ones = (names: readonly string[]): Summary => Object.fromEntries(names.map((name) => [name, 1]));
const sumOf = (series: readonly Series[]): number =>
  series.flatMap(({ samples = [] }) => samples).reduce((sum, { value }) => sum + (Number(value) || 0), 0);

export const spansOfTrace: Summarize = (body) => {
  const resources = TraceByIDResponse.decode(body).trace?.resourceSpans ?? [];
  return { spans: resources.flatMap(({ scopeSpans }) => scopeSpans).flatMap(({ spans }) => spans).length };
};

/** If more traces match than the limit, Tempo returns any of them. Otherwise, the ids have to be the same. */
export const foundTraces: Summarize = (body) => {
  const traces: { traceID: string }[] = JSON.parse(body.toString()).traces ?? [];
  const ids = traces.length < searchLimit ? traces.map(({ traceID }) => traceID.padStart(32, '0')) : [];
  return { traces: traces.length, ...ones(ids) };
};

export const sumOfSamples: Summarize = (body) => ({ sum: sumOf(seriesOf(body)) });

/** For quantiles, which Tempo estimates from buckets that double in width. */
export const numberOfSeries: Summarize = (body) => ({ series: seriesOf(body).length });

/** How many spans `compare()` has counted on each side, by an attribute that all spans have. */
export const comparedSpans: Summarize = (body) => {
  const ofService = seriesOf(body).filter((series) => labelOf(series, 'resource.service.name') !== undefined);
  const total = (type: string) => sumOf(ofService.filter((s) => labelOf(s, '__meta_type')?.stringValue === type));
  return { baseline: total('baseline_total'), selection: total('selection_total') };
};

export const spanTagNames: Summarize = (body) => {
  const scopes: { name: string; tags: string[] }[] = JSON.parse(body.toString()).scopes ?? [];
  return ones(scopes.find(({ name }) => name === 'span')?.tags ?? []);
};

export const tagValues: Summarize = (body) => {
  const values: { value: string }[] = JSON.parse(body.toString()).tagValues ?? [];
  return ones(values.map(({ value }) => value));
};

/** Describes each amount in which two summaries differ by more than a share. A missing amount counts as 0. */
export function differences(expected: Summary, actual: Summary, tolerance = toleranceOfPeers): string[] {
  return Object.keys({ ...expected, ...actual }).flatMap((name) => {
    const [a, b] = [expected[name] ?? 0, actual[name] ?? 0];
    return Math.abs(a - b) > tolerance * Math.max(a, b) ? [`${name} is ${b}, not ${a}`] : [];
  });
}
