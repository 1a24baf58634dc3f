// Counts and sums of spans and log lines by step, and the changes in their ratios.
import type { Series } from '../../model/series.ts';
import type { ReadSeries } from '../peers.ts';
import { type Matrix, type Source, seriesOfMatrix, spanSteps, unixNs, withManySeries } from '../source.ts';
import { type ChangeKind, changeKinds } from './change-kinds.ts';
import { type ChangePoint, findChange, type Step } from './change-point.ts';

export interface Change extends ChangePoint {
  readonly kind: ChangeKind;
  readonly service: string;
  /** The caller of a slow or failed call, or the name of the parent of a skipped or repeated span. */
  readonly parent?: string;
  /** What the service calls, the name of a skipped or repeated span, or the type of an exception. */
  readonly name?: string;
  /** The TraceQL condition for the caller's client spans. */
  readonly filter?: string;
  /** Its value in each step, keyed by the time at which the step ends. */
  readonly points: Series['points'];
}

export type Points = Series['points'];
type Subject = Pick<Change, 'kind' | 'service' | 'parent' | 'name' | 'filter'>;

/** Whole steps. Times are Unix time in seconds. */
export interface Period {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

/** From this number of services on, changes have to be clearer, and only some services are examined in detail. */
export const manyServicesMin = 50;

const none: Points = new Map();

export const endsOf = ({ start, end, step }: Period): number[] =>
  Array.from({ length: Math.max(0, (end - start) / step) }, (_, i) => start + (i + 1) * step);

/** Series are kept by the values of their labels. */
export const keyOf = (...values: string[]): string => JSON.stringify(values);
export const valuesOf = (key: string) => JSON.parse(key) as [string, string, string];

/** Reads series in some periods, and finds the changes in their ratios. */
export class Measures {
  readonly changes: Change[] = [];
  /** Why some series are missing. */
  message: string | undefined;
  /** The values of the series' first labels, which name their services. */
  readonly services = new Set<string>();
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
      const { series, message } = await spanSteps(
        withManySeries(source),
        `{ ${condition} } | ${call} by(${fields})`,
        step,
      );
      this.message ??= message;
      return series;
    });
  }

  /** The same as `spans`, with the fields as labels. */
  readonly series: ReadSeries = async (condition, call, fields) =>
    [...(await this.spans(condition, call, ...fields))].map(([key, points]) => ({
      labels: Object.fromEntries(valuesOf(key).map((value, i) => [fields[i]!, value])),
      points,
    }));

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
    const parts = await Promise.all(this.#periods.map(load));
    const sums = new Map<string, Map<number, number>>();
    for (const [i, { start, end }] of this.#periods.entries())
      for (const { labels, points } of parts[i]!) {
        const values = fields.map((field) => labels[field] ?? '');
        const sum = sums.get(keyOf(...values)) ?? new Map<number, number>();
        sums.set(keyOf(...values), sum);
        this.services.add(values[0]!);
        points.forEach((value, time) => {
          if (time > start && time <= end) sum.set(time, (sum.get(time) ?? 0) + value);
        });
      }
    return sums;
  }

  /** The seconds of each step that has data all along: the first one of `within` may have it only in part. */
  lengths(within: Period): Points {
    const [first, last] = [within.start + within.step, Math.min(within.end, this.#source.toMs / 1000)];
    const steps = this.#periods.flatMap((period) => endsOf(period).map((end) => [end, period.step] as const));
    return new Map(steps.filter(([end, step]) => end - step >= first && end <= last));
  }

  /** Adds the change of `sums / weights`, if it has one. */
  compare(subject: Subject, sums: Points = none, weights: Points = none): void {
    const steps: Step[] = [];
    for (const { start, end, step } of this.#periods)
      for (let time = start + step; time <= end; time += step) {
        const weight = weights.get(time) ?? 0;
        if (weight > 0) steps.push({ start: time - step, end: time, sum: sums.get(time) ?? 0, weight });
      }
    const { rule } = changeKinds[subject.kind];
    // What a sample lacks may have occurred at another time.
    const reportsNew = rule.reportsNew === true && this.#periods.length === 1;
    // Among hundreds of services, a few would always seem to have changed.
    const strictness = Math.max(1, (this.services.size / manyServicesMin) ** 2);
    const change = findChange(steps, { ...rule, reportsNew }, this.#source.fromMs, strictness);
    if (!change) return;
    const points = steps.map(({ end, sum, weight }) => [end, sum / weight] as const);
    this.changes.push({ ...subject, ...change, points: new Map(points) });
  }
}

export const minus = (a: Points = none, b: Points = none): Points =>
  new Map([...a].map(([time, value]) => [time, value - (b.get(time) ?? 0)]));
