// Finds the measures of services that have changed in a time range, against the time before.
import { allLogs, isRequest } from '../model/queries.ts';
import { type Series, sumOf } from '../model/series.ts';
import { fittedStep } from '../model/time-range.ts';
import { type ChangeKind, changeKinds } from './change-kinds.ts';
import { type ChangePoint, earlierStepsMin, findChange, type Step } from './change-point.ts';
import { exceptionLines } from './exceptions.ts';
import { serviceField } from './services.ts';
import { type Matrix, type Source, seriesOfMatrix, spanSteps, unixNs } from './source.ts';

export interface Change extends ChangePoint {
  readonly kind: ChangeKind;
  readonly service: string;
  /** The caller of a call in transit, or the name of a skipped span's parent. */
  readonly parent?: string;
  /** The called service of `transitOut`, the name of a skipped span, or the type of an exception. */
  readonly name?: string;
  /** The measure, by the end of each step. */
  readonly points: Series['points'];
}

type Points = Series['points'];
type Subject = Pick<Change, 'kind' | 'service' | 'parent' | 'name'>;

/** Whole steps. Times are Unix time in seconds. */
interface Period {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

const stepsMax = 120;
/** Spans are matched with their parents by a scan, which reads about this many requests on each side of a change. */
const sampledRequests = 10_000;
const sampledSteps = 8;
const parentField = `parent.${serviceField}`;
const none: Points = new Map();

const endsOf = ({ start, end, step }: Period): number[] =>
  Array.from({ length: Math.max(0, (end - start) / step) }, (_, i) => start + (i + 1) * step);

const keyOf = (...values: string[]): string => JSON.stringify(values);
const valuesOf = (key: string) => JSON.parse(key) as [string, string, string];
const minus = (a: Points = none, b: Points = none): Points =>
  new Map([...a].map(([time, value]) => [time, value - (b.get(time) ?? 0)]));

/** Reads series in some periods, and finds the changes in their ratios. */
class Measures {
  readonly changes: Change[] = [];
  /** Why some series are missing. */
  message: string | undefined;
  readonly #source: Source;
  readonly #periods: readonly Period[];

  constructor(source: Source, periods: readonly Period[]) {
    this.#source = source;
    this.#periods = periods;
  }

  /** The series of a TraceQL function, by the values of the fields. */
  spans(condition: string, call: string, ...fields: string[]): Promise<Map<string, Points>> {
    return this.#read(fields, async ({ start, end, step }) => {
      const source = { ...this.#source, fromMs: start * 1000, toMs: end * 1000 };
      const { series, message } = await spanSteps(source, `{ ${condition} } | ${call} by(${fields})`, step);
      this.message ??= message;
      return series;
    });
  }

  /** The counts of log lines, by the values of the labels. If LogQL rejects the query, spans are still compared. */
  lines(query: string, ...labels: string[]): Promise<Map<string, Points>> {
    return this.#read(labels, async ({ start, end, step }) => {
      const { data } = await this.#source.get<{ data: { result: Matrix } }>('loki/api/v1/query_range', {
        query: `sum by (${labels}) (count_over_time(${query} [${step}s]))`,
        ...{ start: unixNs((start + step) * 1000), end: unixNs(end * 1000), step: `${step}s` },
      });
      return seriesOfMatrix(data.result);
    }).catch((error: Error) => {
      this.message ??= `log lines are left out: ${error.message}`;
      return new Map();
    });
  }

  async #read(fields: readonly string[], load: (period: Period) => Promise<Series[]>) {
    const parts = this.#periods.map(async (period) =>
      (await load(period)).map(({ labels, points }) => ({
        key: keyOf(...fields.map((field) => labels[field] ?? '')),
        points: new Map([...points].filter(([time]) => time > period.start && time <= period.end)),
      })),
    );
    const groups = Map.groupBy((await Promise.all(parts)).flat(), ({ key }) => key);
    return new Map([...groups].map(([key, own]) => [key, sumOf(own)]));
  }

  /** The seconds of each step that has ended, and that begins at `start` or later. */
  lengths(start: number): Points {
    const steps = this.#periods.flatMap((period) => endsOf(period).map((end) => [end, period.step] as const));
    return new Map(steps.filter(([end, step]) => end - step >= start && end * 1000 <= this.#source.toMs));
  }

  /** Adds the change of `sums / weights`, if it has one. */
  compare(subject: Subject, sums: Points = none, weights: Points = none): void {
    const steps = this.#periods.flatMap((period) =>
      endsOf(period).map(
        (end): Step => ({ start: end - period.step, end, sum: sums.get(end) ?? 0, weight: weights.get(end) ?? 0 }),
      ),
    );
    const { rule } = changeKinds[subject.kind];
    // What a sample lacks may have occurred at another time.
    const reportsNew = rule.reportsNew === true && this.#periods.length === 1;
    const change = findChange(steps, { ...rule, reportsNew }, this.#source.fromMs);
    if (!change) return;
    const points = steps.filter(({ weight }) => weight > 0).map(({ end, sum, weight }) => [end, sum / weight] as const);
    this.changes.push({ ...subject, ...change, points: new Map(points) });
  }
}

/** The changes that summaries can show: those of each service's requests and log lines. */
export async function loadServiceChanges(source: Source) {
  const fromMs = Math.max(0, 2 * source.fromMs - source.toMs);
  const step = fittedStep({ fromMs, toMs: source.toMs }, stepsMax);
  const [start, end] = [Math.floor(fromMs / 1000 / step) * step, Math.ceil(source.toMs / 1000 / step) * step];
  const measures = new Measures(source, [{ start, end, step }]);
  const [requests, failures, seconds, waited, lines, errorLines] = await Promise.all([
    measures.spans(isRequest, 'count_over_time()', serviceField),
    measures.spans(`${isRequest} && status = error`, 'count_over_time()', serviceField),
    measures.spans(isRequest, 'sum_over_time(duration)', serviceField),
    measures.spans('kind = client', 'sum_over_time(duration)', serviceField),
    measures.lines(allLogs, 'service_name'),
    measures.lines(`${allLogs} | detected_level=~"error|critical|fatal"`, 'service_name'),
  ]);
  const allRequests = sumOf([...requests.values()].map((points) => ({ points })));
  // The time before the tenant's first data is no fall in traffic, and neither is a step that hasn't ended.
  const ends = endsOf({ start, end, step });
  const first = ends.find((time) => allRequests.get(time) || [...lines.values()].some((own) => own.has(time))) ?? end;
  const lengths = measures.lengths(first);
  for (const [key, counts] of requests) {
    const [service] = valuesOf(key);
    measures.compare({ kind: 'errors', service }, failures.get(key), counts);
    measures.compare({ kind: 'duration', service }, seconds.get(key), counts);
    measures.compare({ kind: 'ownTime', service }, minus(seconds.get(key), waited.get(key)), counts);
    measures.compare({ kind: 'fewerRequests', service }, counts, lengths);
    measures.compare({ kind: 'moreRequests', service }, counts, lengths);
    measures.compare({ kind: 'fewerLines', service }, lines.get(key), counts);
  }
  for (const [key, counts] of errorLines)
    measures.compare({ kind: 'errorLines', service: valuesOf(key)[0] }, counts, lengths);
  const { changes, message } = measures;
  const hasHistory = lengths.size > earlierStepsMin + 1;
  return { changes, message, hasHistory, allRequests, period: { start: first - step, end, step } };
}

type ServiceChanges = Awaited<ReturnType<typeof loadServiceChanges>>;

/** All of the time if it has few requests. Otherwise, a sample before the change and one within it. */
export function sampledPeriods(
  { period, allRequests }: Pick<ServiceChanges, 'period' | 'allRequests'>,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): Period[] {
  const busySteps = [...allRequests.values()].filter((count) => count > 0);
  const requests = busySteps.reduce((a, b) => a + b, 0);
  if (requests <= 2 * sampledRequests) return [period];
  const seconds = (sampledRequests / requests) * busySteps.length * period.step;
  const step = fittedStep({ fromMs: 0, toMs: seconds * 1000 }, sampledSteps);
  const length = sampledSteps * step;
  const aligned = (time: number) => Math.floor(time / step) * step;
  // A change begins somewhere in its first step, or in the one before.
  const before = aligned(fromMs / 1000 - period.step);
  const within = aligned(Math.min(fromMs / 1000 + period.step + length, toMs / 1000));
  return [
    { start: before - length, end: before, step },
    { start: Math.max(before, within - length), end: within, step },
  ];
}

/** The changes between spans and their parents, around the time of a change. `calls` has who calls whom. */
export async function loadCallChanges(source: Source, found: ServiceChanges, around?: ChangePoint) {
  const { step } = found.period;
  const fromMs = around?.fromMs ?? (source.fromMs + source.toMs) / 2;
  const periods = sampledPeriods(found, { fromMs, toMs: around?.toMs ?? source.toMs });
  const measures = new Measures(source, periods);
  const isCall = `${parentField} != ${serviceField}`;
  const isAwaited = `${isCall} && parent.kind = client`;
  const [calls, awaited, sent, served, runs, children, thrown, logged] = await Promise.all([
    measures.spans(isCall, 'count_over_time()', serviceField, parentField),
    measures.spans(isAwaited, 'count_over_time()', serviceField, parentField),
    measures.spans(isAwaited, 'sum_over_time(parent.duration)', serviceField, parentField),
    measures.spans(isAwaited, 'sum_over_time(duration)', serviceField, parentField),
    measures.spans('', 'count_over_time()', serviceField, 'name'),
    measures.spans(`${parentField} = ${serviceField}`, 'count_over_time()', serviceField, 'parent.name', 'name'),
    measures.spans('event:name = "exception"', 'count_over_time()', serviceField, 'event.exception.type'),
    measures.lines(exceptionLines({}), 'service_name', 'exception_type', 'thrown'),
  ]);
  for (const [key, counts] of awaited) {
    const [service, parent] = valuesOf(key);
    measures.compare({ kind: 'transit', service, parent }, minus(sent.get(key), served.get(key)), counts);
  }
  for (const [key, counts] of children) {
    const [service, parent, name] = valuesOf(key);
    measures.compare({ kind: 'skipped', service, parent, name }, counts, runs.get(keyOf(service, parent)));
  }
  // An exception is often both in a span and in a log line. The spans count if they have it.
  const exceptions = [
    ...[...logged].map(([key, counts]) => [keyOf(...valuesOf(key).filter(Boolean).slice(0, 2)), counts] as const),
    ...thrown,
  ];
  const lengths = measures.lengths(found.period.start + step);
  for (const [key, counts] of new Map(exceptions)) {
    const [service, name] = valuesOf(key);
    if (name) measures.compare({ kind: 'exceptions', service, name }, counts, lengths);
  }
  // Two samples don't show when a change began between them.
  const isBetween = ({ fromMs }: Change) => periods.length > 1 && fromMs <= periods[1]!.start * 1000 + step * 1000;
  return {
    changes: measures.changes.map((change) => (around && isBetween(change) ? { ...change, fromMs } : change)),
    message: measures.message,
    calls: [...calls.keys()].map(valuesOf).map(([to, from]) => ({ from, to })),
  };
}
