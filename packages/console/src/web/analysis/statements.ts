// The database statements of a service. The server adds up the spans of each text, and texts that differ
// only in their literals are joined here.
import { attributeNames, spanFieldsOf } from '@signaldb/conventions';
import { quote } from '../model/queries.ts';
import { type Labels, sumOf } from '../model/series.ts';
import { fittedStep } from '../model/time-range.ts';
import { maskStatement, statementPattern } from '../model/traces/statement.ts';
import { type CallQueries, callQueries, fieldWith, spanFactOf } from './call-queries.ts';
import { type Period, samplePeriod } from './samples.ts';
import { serviceField } from './services.ts';
import { activePeriod, findTraces, inBatches, type Source, spanCounts, spanTotals, withManySeries } from './source.ts';
import { hasAttribute, sampleOfSpans, spansetsOf } from './span-scans.ts';

export interface Statement {
  /** With masked literals. */
  readonly text: string;
  readonly system: string;
  readonly calls: number;
  readonly errors: number;
  readonly totalSeconds: number;
  /** NaN if it has too many texts and calls. */
  readonly p95Seconds: number;
  /** The mean of the newest requests that have run it. NaN if none was found, or if that one has too many texts. */
  readonly callsPerRequest: number;
  /** Of those requests, the one with the most calls. */
  readonly example: { readonly traceId: string; readonly spanId: string } | undefined;
  /** The TraceQL queries for its calls, whatever their literals are. */
  readonly queries: CallQueries;
}

const textFields = spanFieldsOf('statement');
const fields = spanFieldsOf('statement', 'databaseSystem');
const [statementsMax, tracesMax, searchesMax, searchedTextCharsMax] = [50, 40, 3, 6000];
/** With literals, each call may have a text of its own. About this many calls or characters are then read. */
const [sampledCallsMax, sampledCharsMax] = [2500, 1_000_000];
/** The size of a search's response, and of a spanset in it without its text, which it has twice. */
const [searchedCharsMax, spanSetChars] = [12_000_000, 600];

function statementOf(labels: Labels) {
  const system = spanFactOf(labels, 'databaseSystem');
  const masked = maskStatement(spanFactOf(labels, 'statement'), system);
  return { text: masked, system, key: `${system} ${masked}` };
}

const valuesOf = (labels: Labels) => fields.map((field) => labels[field]);
const idOf = (labels: Labels): string => JSON.stringify(valuesOf(labels));

/** The value below which 95 % of the weight lies. */
function weightedP95(values: readonly { value: number; weight: number }[]): number {
  let rest = 0.95 * values.reduce((sum, { weight }) => sum + weight, 0);
  for (const { value, weight } of values.toSorted((a, b) => a.value - b.value)) {
    rest -= weight;
    if (rest <= 0) return value;
  }
  return Number.NaN;
}

/** The TraceQL condition for the calls with one text. */
const hasText = (labels: Labels): string =>
  `${fieldWith(labels, 'statement')} = ${quote(spanFactOf(labels, 'statement'))}`;

/** A query with a longer text wouldn't fit into a URL. */
const quotedCharsMax = 3000;

/** The TraceQL condition for all calls of the statement with these texts. Outside a sample, it may have further ones. */
function isStatement(variants: readonly Labels[], isSample: boolean): string {
  const anyOf = (conditionOf: (labels: Labels) => string) =>
    `(${[...new Set(variants.map(conditionOf))].join(' || ')})`;
  const texts = variants.map((labels) => spanFactOf(labels, 'statement'));
  const system = spanFactOf(variants[0]!, 'databaseSystem');
  const isQuoted = new Set(texts).size === 1 && !isSample && texts[0]!.length <= quotedCharsMax;
  const test = isQuoted ? `= ${quote(texts[0]!)}` : `=~ ${quote(statementPattern(texts, system))}`;
  const ofSystem = anyOf((labels) => `${fieldWith(labels, 'databaseSystem')} = ${system ? quote(system) : 'nil'}`);
  return `${ofSystem} && ${anyOf((labels) => `${fieldWith(labels, 'statement')} ${test}`)}`;
}

/** One of a statement's texts, with the 95th percentile and the number of its calls. */
interface Variant {
  readonly labels: Labels;
  readonly value: number;
  readonly weight: number;
}

/**
 * Returns a function for the 95th percentile of a statement. Those of several texts can't be combined. So it asks for
 * these texts together, or for the duration of each call if they are too many for a request.
 */
function p95Loader(source: Source, spans: string): (variants: readonly Variant[]) => Promise<number> {
  let calls: ReturnType<typeof spanTotals> | undefined;
  return async (variants) => {
    if (variants.length === 1 || variants.every(({ weight }) => weight === 1)) return weightedP95(variants);
    const texts = variants.map(({ labels }) => hasText(labels)).join(' || ');
    if (texts.length < searchedTextCharsMax) {
      const { totals } = await spanTotals(source, `${spans} | { ${texts} } | quantile_over_time(duration, .95)`);
      return totals[0]?.value ?? Number.NaN;
    }
    calls ??= spanTotals(source, `${spans} | count_over_time() by(${fields.join(', ')}, duration)`);
    const { totals, message } = await calls;
    const ids = new Set(variants.map(({ labels }) => idOf(labels)));
    const own = message ? [] : totals.filter(({ labels }) => ids.has(idOf(labels)));
    return weightedP95(own.map(({ labels, value }) => ({ value: Number(labels.duration) / 1e9, weight: value })));
  };
}

/** The calls in each of the newest traces, by statement. Statements that these lack are searched for by their texts. */
async function loadCallsPerRequest(
  source: Source,
  ofService: string,
  spans: string,
  wanted: ReadonlyMap<string, Labels>,
  spanSetsMax: number,
) {
  const found = new Map<string, Pick<Statement, 'callsPerRequest' | 'example'>>();
  const bounded: Source = { ...source, get: (path, params) => source.get(path, { ...params, spanSetsMax }) };
  for (let search = 0, query = spans; search < searchesMax; search++) {
    const traces = await findTraces(bounded, `${query} | by(${fields.join(', ')})`, tracesMax);
    const isLastCut = traces.flatMap(({ spanSets = [] }) => spanSets).length >= spanSetsMax;
    const isCounted = !isLastCut || traces.length > 1;
    const sets = traces.slice(0, isLastCut && isCounted ? -1 : undefined).flatMap((trace) => spansetsOf(trace, fields));
    for (const [key, own] of Map.groupBy(
      sets,
      ({ values }) => statementOf(Object.fromEntries(fields.map((field, i) => [field, values[i]!]))).key,
    )) {
      const requests = [...Map.groupBy(own, ({ traceId }) => traceId)].map(([traceId, inTrace]) => ({
        ...{ traceId, spanId: inTrace[0]!.span.spanID },
        calls: inTrace.reduce((sum, { matched }) => sum + matched, 0),
      }));
      const { traceId, spanId } = requests.reduce((a, b) => (b.calls > a.calls ? b : a));
      const callsPerRequest = isCounted
        ? requests.reduce((sum, { calls }) => sum + calls, 0) / requests.length
        : Number.NaN;
      if (!found.has(key)) found.set(key, { callsPerRequest, example: { traceId, spanId } });
    }
    const tests: string[] = [];
    for (const [key, labels] of wanted) {
      const test = hasText(labels);
      if (!found.has(key) && tests.join().length + test.length < searchedTextCharsMax) tests.push(test);
    }
    if (tests.length === 0) break;
    // The other calls of these traces count too, because their literals may differ.
    query = `{ ${ofService} && (${tests.join(' || ')}) } && ${spans}`;
  }
  return found;
}

/** The period of about the newest `rowsMax` calls. A burst is counted again in shorter steps. */
async function sampleOfCalls(source: Source, spans: string, rowsMax: number): Promise<Period | undefined> {
  const stepSeconds = fittedStep(source, 240);
  const rows = sumOf((await spanCounts(source, `${spans} | count_over_time()`, stepSeconds)).series);
  const { firstMs: fromMs, lastMs: toMs } = activePeriod(source, rows, stepSeconds);
  return fromMs < toMs && fittedStep({ fromMs, toMs }, 240) < stepSeconds / 2
    ? sampleOfCalls({ ...source, fromMs, toMs }, spans, rowsMax)
    : samplePeriod(source, { rows, wanted: new Map(), stepSeconds, rowsMax });
}

/**
 * The statements with the most time, or the highest p95, come first. `omitted` counts the others. Unless `isWhole`, a
 * range with many spans or many distinct texts is read only in the period of `sample`. `message` says why some are
 * missing, if they are. Each statement may need a query for its p95, so a caller that shows fewer passes `countMax`.
 */
export async function loadStatements(
  whole: Source,
  service: string,
  isWhole = true,
  order: 'time' | 'p95' = 'time',
  countMax = statementsMax,
) {
  const ofService = `${serviceField} = ${quote(service)}`;
  const spans = `{ ${ofService} && (${textFields.map((field) => `${field} != nil`).join(' || ')}) }`;
  let period: Period | undefined = isWhole ? undefined : await sampleOfSpans(whole);
  const countIn = (source: Source) =>
    spanTotals(source, `${spans} | count_over_time() by(${fields.join(', ')}, status)`);
  let counts = await countIn(isWhole ? withManySeries(whole) : { ...whole, ...period });
  const chars = counts.totals.reduce((sum, { labels }) => sum + valuesOf(labels).join('').length, 0);
  const textChars = 1 + chars / (counts.totals.length || 1);
  if (counts.message && !isWhole) {
    const callsMax = Math.min(sampledCallsMax, Math.ceil(sampledCharsMax / textChars));
    period = (await sampleOfCalls({ ...whole, ...period }, spans, callsMax)) ?? period;
    counts = await countIn(withManySeries({ ...whole, ...period }));
  }
  const result = { message: counts.message, sample: period ? [period] : [] };
  if (!counts.totals.some(({ value }) => value > 0)) {
    const mayHaveSome = period && (await hasAttribute(whole, attributeNames.statement));
    return { statements: [], omitted: 0, ...result, sample: mayHaveSome ? result.sample : [] };
  }

  const source = withManySeries({ ...whole, ...period });
  const byText = async (measure: string) => {
    const { totals } = await spanTotals(source, `${spans} | ${measure} by(${fields.join(', ')})`);
    return new Map(totals.map(({ labels, value }) => [idOf(labels), value]));
  };
  const [sums, p95s] = await Promise.all([
    byText('sum_over_time(duration)'),
    byText('quantile_over_time(duration, .95)'),
  ]);
  const callsOf = (own: typeof counts.totals) => own.reduce((sum, { value }) => sum + value, 0);
  const texts = [...Map.groupBy(counts.totals, ({ labels }) => idOf(labels))].map(([id, own]) => ({
    ...{ ...statementOf(own[0]!.labels), labels: own[0]!.labels, own },
    ...{ seconds: sums.get(id) ?? 0, value: p95s.get(id) ?? 0, weight: callsOf(own) },
  }));
  const all = [...Map.groupBy(texts, ({ key }) => key).values()]
    .map((variants) => ({ variants, totalSeconds: variants.reduce((sum, { seconds }) => sum + seconds, 0) }))
    .map((one) => ({ ...one, rank: order === 'p95' ? weightedP95(one.variants) : one.totalSeconds }))
    .sort((a, b) => b.rank - a.rank);
  // The order by p95 is only estimated so far.
  const listed = all.slice(0, order === 'p95' ? statementsMax : countMax);
  const wanted = new Map(listed.map(({ variants }) => [variants[0]!.key, variants[0]!.labels]));
  const spanSetsMax = Math.ceil(searchedCharsMax / (spanSetChars + 2 * textChars));
  const p95Of = p95Loader(source, spans);
  const [requests, percentiles] = await Promise.all([
    loadCallsPerRequest(source, ofService, spans, wanted, spanSetsMax),
    inBatches(listed, ({ variants }) => p95Of(variants)),
  ]);
  const statements = listed.map(({ variants, totalSeconds }, i): Statement => {
    const { text, system, key } = variants[0]!;
    const own = variants.flatMap((variant) => variant.own);
    return {
      ...{ text, system, totalSeconds, calls: callsOf(own) },
      errors: callsOf(own.filter(({ labels }) => labels.status === 'error')),
      p95Seconds: percentiles[i]!,
      queries: callQueries(
        `{ ${ofService} && ${isStatement(
          variants.map(({ labels }) => labels),
          period !== undefined,
        )} }`,
        percentiles[i]! || weightedP95(variants),
      ),
      ...(requests.get(key) ?? { callsPerRequest: Number.NaN, example: undefined }),
    };
  });
  if (order === 'p95') statements.sort((a, b) => (b.p95Seconds || 0) - (a.p95Seconds || 0));
  return { statements, omitted: all.length - listed.length, ...result };
}
