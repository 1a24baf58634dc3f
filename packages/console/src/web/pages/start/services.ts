// Rates, errors and durations of services, counted from their spans.
import { spanSeries, spanTotals } from '../../client/tempo.ts';
import { view } from '../../client/view.ts';
import { isRequest } from '../../model/queries.ts';
import { colorOf, sumOf, totalOf } from '../../model/series.ts';
import type { ChartLine } from '../../ui/chart.tsx';

const service = 'resource.service.name';

export interface ServiceFigures {
  readonly name: string;
  readonly requests: number;
  readonly perSecond: number;
  readonly errors: number;
  /** Over time: requests a second, and the share of them that failed. */
  readonly rate: ChartLine;
  readonly errorShare: ChartLine;
}

/** The services with the greatest share of errors come first. */
export async function loadServices(signal: AbortSignal): Promise<ServiceFigures[]> {
  const { stepSeconds, toMs, fromMs } = view.range;
  const series = await spanSeries(`{ ${isRequest} } | count_over_time() by(${service}, status)`, signal);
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
      rate: line(counts.filter(([time]) => isWhole(time)).map(([time, count]) => [time, count / stepSeconds])),
      errorShare: line(counts.map(([time, count]) => [time, (failures.get(time) ?? 0) / count])),
    };
  });
  return services
    .filter(({ requests }) => requests > 0)
    .sort((a, b) => b.errors / b.requests - a.errors / a.requests || b.requests - a.requests);
}

export async function loadDurations(signal: AbortSignal) {
  const query = (quantiles: string) => `{ ${isRequest} } | quantile_over_time(duration, ${quantiles}) by(${service})`;
  const [series, totals] = await Promise.all([
    spanSeries(query('.95'), signal),
    spanTotals(query('.5, .95, .99'), signal),
  ]);
  const seconds = new Map(totals.map(({ labels, value }) => [`${labels.p} ${labels[service] ?? ''}`, value]));
  return {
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

/** A service calls another one if its span is the parent of the other's. Databases are known from their clients' spans. */
export async function loadCalls(signal: AbortSignal): Promise<Call[]> {
  const seconds = (view.range.toMs - view.range.fromMs) / 1000;
  const calls = async (condition: string, from: string, to: string) => {
    const totals = await spanTotals(`{ ${condition} } | count_over_time() by(${from}, ${to}, status)`, signal);
    const named = totals.filter(({ labels, value }) => labels[from] && labels[to] && value > 0);
    return [...Map.groupBy(named, ({ labels }) => JSON.stringify([labels[from], labels[to]])).values()].map((own) => ({
      from: own[0]!.labels[from]!,
      to: own[0]!.labels[to]!,
      isToDatabase: to !== service,
      count: own.reduce((sum, { value }) => sum + value, 0),
      errors: own.find(({ labels }) => labels.status === 'error')?.value ?? 0,
    }));
  };
  const found = await Promise.all([
    calls(`parent.${service} != ${service}`, `parent.${service}`, service),
    calls('span.db.system.name != nil', service, 'span.db.system.name'),
    calls('span.db.system != nil && span.db.system.name = nil', service, 'span.db.system'),
  ]);
  return found.flat().map((call) => ({ ...call, perSecond: call.count / seconds }));
}
