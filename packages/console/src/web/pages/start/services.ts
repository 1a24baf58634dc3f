// Rates, errors and durations of services, counted from their spans.
import { loadDurations } from '../../client/durations.ts';
import { spanMetrics, spanTotals } from '../../client/tempo.ts';
import { stepOf, view } from '../../client/view.ts';
import { isRequest } from '../../model/queries.ts';
import { colorOf, sumOf, totalOf } from '../../model/series.ts';
import type { ChartLine } from '../../ui/chart.tsx';

const service = 'resource.service.name';

const byService = (call: string, condition = '') => `{ ${isRequest}${condition} } | ${call} by(${service})`;

/** The queries of the three charts, for rules. */
export const alertQueries = {
  requests: byService('rate()'),
  errors: `(${byService('rate()', ' && status = error')})\n/ (${byService('rate()')})`,
  duration: byService('quantile_over_time(duration, .95)'),
};

export interface ServiceFigures {
  readonly name: string;
  readonly requests: number;
  readonly perSecond: number;
  readonly errors: number;
  /** Over time: requests, requests a second, and the share of them that failed. */
  readonly counts: ChartLine;
  readonly rate: ChartLine;
  readonly errorShare: ChartLine;
}

/** The services with the greatest share of errors come first. `message` says why some are missing, if they are. */
export async function loadServices(
  signal: AbortSignal,
): Promise<{ found: ServiceFigures[]; message: string | undefined; stepSeconds: number }> {
  const { toMs, fromMs } = view.range;
  const stepSeconds = stepOf(3);
  const { series, message } = await spanMetrics(
    `{ ${isRequest} } | count_over_time() by(${service}, status)`,
    signal,
    stepSeconds,
  );
  // The first and the last step are counted only in part.
  const isWhole = (time: number) => time * 1000 <= toMs && (time - stepSeconds) * 1000 >= fromMs;
  const services = [...Map.groupBy(series, ({ labels }) => labels[service] ?? '')].map(([name, own]) => {
    const failed = own.filter(({ labels }) => labels.status === 'error');
    const [counts, failures] = [[...sumOf(own)], sumOf(failed)];
    const line = (points: [number, number][]) => ({ name, color: colorOf(name), points: new Map(points) });
    return {
      name,
      requests: totalOf(own),
      perSecond: totalOf(own) / ((toMs - fromMs) / 1000),
      errors: totalOf(failed),
      counts: line(counts),
      rate: line(counts.filter(([time]) => isWhole(time)).map(([time, count]) => [time, count / stepSeconds])),
      errorShare: line(counts.map(([time, count]) => [time, (failures.get(time) ?? 0) / count])),
    };
  });
  const found = services
    .filter(({ requests }) => requests > 0)
    .sort((a, b) => b.errors / b.requests - a.errors / a.requests || b.requests - a.requests);
  return { found, message, stepSeconds };
}

export async function loadServiceDurations(estimates: boolean, signal: AbortSignal) {
  const query = {
    spans: `{ ${isRequest} }`,
    by: service,
    charted: [0.95],
    totalled: [0.5, 0.95, 0.99],
    stepSeconds: stepOf(3),
  };
  const { series, totals, ...about } = await loadDurations(query, estimates, signal);
  const seconds = new Map(totals.map(({ labels, value }) => [`${labels.p} ${labels[service] ?? ''}`, value]));
  return {
    ...about,
    lines: series.map(({ labels: { [service]: name = '' }, points }) => ({ name, color: colorOf(name), points })),
    secondsOf: (name: string, quantile: number) => seconds.get(`${quantile} ${name}`) ?? Number.NaN,
  };
}

export interface Call {
  readonly from: string;
  readonly to: string;
  readonly isToDatabase: boolean;
  readonly count: number;
  readonly perSecond: number;
  readonly errors: number;
}

/** Finding the parents of spans takes a second for a million, so the map first reads about this many requests. */
const mappedRequestsMax = 20_000;

/** When the newest requests begin that the map reads at first. Undefined if it reads them all. */
export function mapStartMs(services: readonly ServiceFigures[]): number | undefined {
  const { fromMs } = view.range;
  let requests = 0;
  for (const [time, count] of [...sumOf(services.map(({ counts }) => counts))].sort(([a], [b]) => b - a)) {
    if (requests >= mappedRequestsMax && count > 0) return Math.max(fromMs, time * 1000);
    requests += count;
  }
  return undefined;
}

/** A service calls another one if its span is the parent of the other's. Databases are known from their clients' spans. */
export async function loadCalls(fromMs: number, signal: AbortSignal): Promise<Call[]> {
  const { toMs } = view.range;
  const [parent, database, formerDatabase] = [`parent.${service}`, 'span.db.system.name', 'span.db.system'];
  const count = (condition: string, by: readonly string[]) =>
    spanTotals(`{ ${condition} } | count_over_time() by(${[...by, service, 'status']})`, signal, fromMs);
  const [children, queries] = await Promise.all([
    count('', [parent]),
    count(`${database} != nil || ${formerDatabase} != nil`, [database, formerDatabase]),
  ]);
  const parts = [
    ...children.map((total) => ({
      ...total,
      from: total.labels[parent],
      to: total.labels[service],
      isToDatabase: false,
    })),
    ...queries.map((total) => ({
      ...total,
      from: total.labels[service],
      to: total.labels[database] ?? total.labels[formerDatabase],
      isToDatabase: true,
    })),
  ].filter(({ from, to, value }) => from && to && value > 0);
  const sum = (some: typeof parts) => some.reduce((total, { value }) => total + value, 0);
  return [...Map.groupBy(parts, ({ from, to, isToDatabase }) => JSON.stringify([from, to, isToDatabase])).values()].map(
    (own) => ({
      from: own[0]!.from!,
      to: own[0]!.to!,
      isToDatabase: own[0]!.isToDatabase,
      count: sum(own),
      perSecond: sum(own) / ((toMs - fromMs) / 1000),
      errors: sum(own.filter(({ labels }) => labels.status === 'error')),
    }),
  );
}
