// A service's calls to language models, by model and operation.
// https://opentelemetry.io/docs/specs/semconv/gen-ai/gen-ai-spans/
import { quote } from '../model/queries.ts';
import { type Labels, type Series, sumOf, totalOf } from '../model/series.ts';
import { fittedStep, overviewStep } from '../model/time-range.ts';
import { tokenAttributes } from '../model/traces/conversation.ts';
import { serviceField } from './services.ts';
import { activePeriod, findTraces, type Source, spanCounts, spanTotals } from './source.ts';
import { hasAttribute, sampleOfSpans } from './span-scans.ts';

export interface ModelCalls {
  readonly model: string;
  /** Such as `chat` or `embeddings`. The tokens of `invoke_agent` may repeat those of the calls within it. */
  readonly operation: string;
  readonly calls: number;
  readonly errors: number;
  /** These are NaN if no span has them. */
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly p95Seconds: number;
  /** The mean input tokens of a call, in each step with calls. */
  readonly inputPerCall: Series['points'];
  /** That mean of the first and of the last calls, if it has at least doubled. */
  readonly growth: readonly [before: number, after: number] | undefined;
  /** The TraceQL query for these calls. */
  readonly query: string;
  /** The newest call. */
  readonly example: { readonly traceId: string; readonly spanId: string } | undefined;
}

const [modelField, operationField] = ['span.gen_ai.request.model', 'span.gen_ai.operation.name'];
const by = `${modelField}, ${operationField}`;
const modelsMax = 10;

const labelOf = (labels: Labels, field: string): string => (labels[field] === 'nil' ? '' : (labels[field] ?? ''));
const keyOf = ({ labels }: { labels: Labels }): string =>
  JSON.stringify([labelOf(labels, modelField), labelOf(labels, operationField)]);

/** Prompts differ in length, so a few calls show no trend. */
const comparedCallsMin = 10;

/** Compares the steps that have the first tenth of the calls with those that have the last. */
function growthOf(means: Series['points'], calls: Series['points']): ModelCalls['growth'] {
  const steps = [...means].sort(([a], [b]) => a - b).map(([time, mean]) => ({ mean, calls: calls.get(time) ?? 0 }));
  const wanted = Math.max(comparedCallsMin, totalOf([{ points: calls }]) / 10);
  const takeMean = (next: () => (typeof steps)[number] | undefined) => {
    let [tokens, count] = [0, 0];
    while (count < wanted) {
      const step = next();
      if (!step) return Number.NaN;
      tokens += step.mean * step.calls;
      count += step.calls;
    }
    return tokens / count;
  };
  const [before, after] = [takeMean(() => steps.shift()), takeMean(() => steps.pop())];
  return after >= 2 * before && before > 0 ? [before, after] : undefined;
}

/**
 * The models with the most calls come first, and `omitted` counts the others. Unless `isWhole`, a range with many spans
 * is read only in the period of `sample`.
 */
export async function loadModelCalls(whole: Source, service: string, isWhole = true) {
  const stepOf = (range: Source) => overviewStep(range, fittedStep(range, 120));
  const period = isWhole ? undefined : await sampleOfSpans(whole);
  const ofService = `${serviceField} = ${quote(service)}`;
  const spans = `{ ${ofService} && ${modelField} != nil }`;
  const countIn = (range: Source) => spanCounts(range, `${spans} | count_over_time() by(${by}, status)`, stepOf(range));
  let source: Source = { ...whole, ...period };
  let counts = await countIn(source);
  // If the calls fill only a part of the range, shorter steps show their trend.
  const { firstMs, lastMs } = activePeriod(source, sumOf(counts.series), stepOf(source));
  if (firstMs < lastMs && lastMs - firstMs < (source.toMs - source.fromMs) / 4) {
    source = { ...source, fromMs: firstMs, toMs: lastMs };
    counts = await countIn(source);
  }
  const stepSeconds = stepOf(source);
  const all = [...Map.groupBy(counts.series, keyOf)]
    .filter(([, own]) => totalOf(own) > 0)
    .sort(([, a], [, b]) => totalOf(b) - totalOf(a));
  const result = {
    message: counts.message,
    sample: period ? [period] : [],
    omitted: Math.max(0, all.length - modelsMax),
  };
  if (all.length === 0) {
    const mayHaveSome = period && (await hasAttribute(whole, ['gen_ai.request.model']));
    return { models: [], ...result, sample: mayHaveSome ? result.sample : [] };
  }

  /** Instrumentations have one of two names for tokens. The older one is read only if a model lacks the current one. */
  async function measure(call: string, [current, older]: readonly [string, string], range = source) {
    const load = async (name: string) => {
      const { series } = await spanCounts(range, `${spans} | ${call}(span.${name}) by(${by})`, stepOf(range));
      return series.filter(({ points }) => points.size > 0).map((one) => [keyOf(one), one.points] as const);
    };
    const found = new Map(await load(current));
    return all.every(([key]) => found.has(key)) ? found : new Map([...(await load(older)), ...found]);
  }
  // A sample has the newest calls, so their prompts are also compared with those at the start of the range.
  const start = period && { ...whole, toMs: whole.fromMs + (period.toMs - period.fromMs) / 4 };
  const [inputs, means, outputs, p95s, firstMeans, firstCounts] = await Promise.all([
    measure('sum_over_time', tokenAttributes.input),
    measure('avg_over_time', tokenAttributes.input),
    measure('sum_over_time', tokenAttributes.output),
    spanTotals(source, `${spans} | quantile_over_time(duration, .95) by(${by})`),
    start && measure('avg_over_time', tokenAttributes.input, start),
    start && countIn(start),
  ]);
  const total = (points: Series['points'] | undefined) => (points ? totalOf([{ points }]) : Number.NaN);
  const models = all.slice(0, modelsMax).map(async ([key, own]): Promise<ModelCalls> => {
    const [model, operation] = JSON.parse(key) as [string, string];
    const query = `{ ${ofService} && ${modelField} = ${quote(model)} && ${operationField} = ${operation ? quote(operation) : 'nil'} }`;
    const { lastMs } = activePeriod(source, sumOf(own), stepSeconds);
    const [trace] = await findTraces({ ...source, fromMs: lastMs - stepSeconds * 1000, toMs: lastMs + 1 }, query, 1);
    const spanId = trace?.spanSets?.[0]?.spans?.[0]?.spanID ?? '';
    const inputPerCall = new Map([...(firstMeans?.get(key) ?? []), ...(means.get(key) ?? [])]);
    const calls = sumOf([...(firstCounts?.series.filter((one) => keyOf(one) === key) ?? []), ...own]);
    return {
      ...{ model, operation, query, inputPerCall, growth: growthOf(inputPerCall, calls), calls: totalOf(own) },
      errors: totalOf(own.filter(({ labels }) => labels.status === 'error')),
      ...{ inputTokens: total(inputs.get(key)), outputTokens: total(outputs.get(key)) },
      p95Seconds: p95s.totals.find((one) => keyOf(one) === key)?.value ?? Number.NaN,
      example: trace && { traceId: trace.traceID.padStart(32, '0'), spanId },
    };
  });
  return { models: await Promise.all(models), ...result };
}
