// The values that an alert's rule compares with its threshold, and the time in which they were beyond it.
import {
  alertLabelOf,
  type Condition,
  conditionsOf,
  isConstant,
  narrowedTo,
  passes,
} from '../../model/alerts/alert-query.ts';
import { withoutStrings } from '../../model/queries.ts';
import { type Labels, type Series, seriesName } from '../../model/series.ts';
import { fittedStep } from '../../model/time-range.ts';
import { causeLeadMs } from '../deployments.ts';
import type { Period } from '../samples.ts';
import { asOwner, type Matrix, type Source, seriesOfMatrix, spanTotals } from '../source.ts';
import type { FoundAlert } from './find-alert.ts';
import { ruleSteps } from './rule-steps.ts';

/** One condition of a rule, with the series of one alert. */
export interface AlertValues extends Condition {
  readonly series: readonly Series[];
  /** The threshold at each time. */
  readonly thresholds: Series['points'];
  readonly stepSeconds: number;
  /** The results of the whole query, if it has further conditions that aren't charted. */
  readonly results?: readonly Series[] | undefined;
}

/** A rule, and the labels of the wanted series. */
export interface ValueChoice extends Pick<FoundAlert, 'seriesLabels'>, Partial<Pick<FoundAlert, 'sinceMs'>> {
  readonly rule:
    | Pick<NonNullable<FoundAlert['rule']>, 'language' | 'query' | 'range' | 'owner' | 'annotations'>
    | undefined;
}

/** A condition has at most this many series. */
export const seriesMax = 10;
const [conditionsMax, stepsMax] = [4, 360];

/** The steps are the rule's ranges. The last one isn't over, so the range that ends with the source replaces it. */
async function spanSeries(source: Source, query: string, stepSeconds: number, sinceMs?: number): Promise<Series[]> {
  const stepMs = stepSeconds * 1000;
  const end = Math.floor(source.toMs / 1000);
  const [series, { totals }] = await Promise.all([
    ruleSteps({ ...source, fromMs: source.fromMs - (source.fromMs % stepMs) }, query, stepSeconds, sinceMs),
    spanTotals({ ...source, fromMs: end * 1000 - stepMs, toMs: end * 1000 }, query),
  ]);
  const lastValues = new Map(totals.map(({ labels, value }) => [seriesName(labels), value]));
  return series.map(({ labels, points }) => {
    const whole = new Map([...points].filter(([time]) => time < end));
    const last = lastValues.get(seriesName(labels));
    return { labels, points: last === undefined ? whole : whole.set(end, last) };
  });
}

async function loadSeries(source: Source, { rule, seriesLabels, sinceMs }: ValueChoice, query: string, step: number) {
  const start = Math.ceil(source.fromMs / 1000);
  const end = Math.max(start, Math.floor(source.toMs / 1000));
  const read = async (text: string) => {
    const path = `${rule?.language === 'logql' ? 'loki' : 'prometheus'}/api/v1/query_range`;
    const params = { query: text, start: end - Math.floor((end - start) / step) * step, end, step, limit: 100 };
    return seriesOfMatrix((await source.get<{ data: { result: Matrix } }>(path, params)).data.result);
  };
  let series: Series[];
  if (rule?.language === 'traceql') series = await spanSeries(source, query, step, sinceMs);
  else if (isConstant(query)) series = await read(query);
  else
    series = await read(narrowedTo(query, seriesLabels)).catch((error: Error) => {
      // A scalar, such as time(), has no series to choose from.
      if (error.message.includes('needs two instant vectors')) return read(query);
      throw error;
    });
  return closestSeries(series, seriesLabels).slice(0, seriesMax);
}

/** The series that contradict none of the labels, and share the most of them. */
function closestSeries(series: readonly Series[], wanted: Labels): Series[] {
  const sharedOf = ({ labels }: Series) => {
    const compared = Object.entries(labels).flatMap(([name, value]) => {
      const own = wanted[name] ?? wanted[alertLabelOf(name)];
      return own === undefined ? [] : own === value;
    });
    return compared.includes(false) ? -1 : compared.length;
  };
  const most = series.reduce((max, one) => Math.max(max, sharedOf(one)), 0);
  return series.filter((one) => sharedOf(one) === most);
}

/** The conditions of the alert's rule that have values in the source's range. */
export async function loadAlertValues(viewed: Source, alert: ValueChoice): Promise<AlertValues[]> {
  if (!alert.rule) return [];
  const source = asOwner(viewed, alert.rule.owner);
  const { language, query, range = 300 } = alert.rule;
  const stepSeconds = language === 'traceql' ? range : fittedStep(source, stepsMax);
  const load = async (condition: Condition): Promise<AlertValues> => {
    const { values, threshold } = condition;
    const [series, computed] = await Promise.all([
      loadSeries(source, alert, values, stepSeconds),
      typeof threshold === 'string' ? loadSeries(source, alert, threshold, stepSeconds) : [],
    ]);
    const times = series.flatMap(({ points }) => [...points.keys()]);
    // The line also spans the steps without a value.
    const stepsBefore = Math.floor(((times[0] ?? 0) - source.fromMs / 1000) / stepSeconds);
    for (let time = times[0]! - stepsBefore * stepSeconds; time * 1000 < source.toMs; time += stepSeconds)
      times.push(time);
    const constant = new Map(typeof threshold === 'number' ? times.map((time) => [time, threshold]) : []);
    // One line can't stand for the thresholds of several series.
    return { ...condition, series, thresholds: computed.length === 1 ? computed[0]!.points : constant, stepSeconds };
  };
  const all = await Promise.all(conditionsOf(language, query).slice(0, conditionsMax).map(load));
  const hasFurther =
    /\b(and|unless)\b|[<>=]\s*[\d.]+\s*[<>]/i.test(withoutStrings(query)) && all.some(({ operator }) => operator);
  const results = hasFurther ? await loadSeries(source, alert, `${query}\n`, stepSeconds) : undefined;
  return all.filter(({ series }) => series.length > 0).map((one) => ({ ...one, results }));
}

/** The times at which a rule's query had a result, in seconds. */
function timesHeld({ series, operator, thresholds, results }: AlertValues): number[] {
  const points = (results ?? series).flatMap((one) => [...one.points]);
  if (results || !operator) return points.map(([time]) => time);
  return points.flatMap(([time, value]) =>
    thresholds.has(time) && passes(value, operator, thresholds.get(time)!) ? time : [],
  );
}

/**
 * The time of the fault: the run of values beyond the threshold in which the alert began. It starts before the alert if
 * the rule is younger than the fault, or if the values have dipped below the threshold for a moment.
 */
export function faultPeriod(
  { sinceMs, isCurrent }: Pick<FoundAlert, 'sinceMs' | 'isCurrent'>,
  values: readonly AlertValues[],
  nowMs: number,
): Period {
  const timesMs = values
    .flatMap(timesHeld)
    .map((time) => time * 1000)
    .sort((a, b) => a - b);
  const gapMsMax = (values[0]?.stepSeconds ?? 0) * 1000 + 120_000;
  let fromMs = Math.min(sinceMs ?? nowMs, nowMs);
  let toMs = values.length > 0 ? fromMs : fromMs + causeLeadMs;
  for (const timeMs of timesMs.toReversed()) if (timeMs < fromMs && fromMs - timeMs <= gapMsMax) fromMs = timeMs;
  for (const timeMs of timesMs) if (timeMs > toMs && timeMs - toMs <= gapMsMax) toMs = timeMs;
  return { fromMs, toMs: isCurrent ? nowMs : Math.min(toMs, nowMs) };
}
