// Rates, errors and calls of services, counted from their spans.
import { isRequest, quote } from '../model/queries.ts';
import { type Series, sumOf, totalOf } from '../model/series.ts';
import { activePeriod, type Source, spanSteps, spanTotals } from './source.ts';

export const serviceField = 'resource.service.name';

/** Requests, and the field by which they are grouped. */
export interface RequestScope {
  readonly condition: string;
  readonly by: string;
}

/** The requests of all services by service, or those of one service by operation. */
export const scopeOf = (service?: string): RequestScope =>
  service === undefined
    ? { condition: isRequest, by: serviceField }
    : { condition: `${serviceField} = ${quote(service)} && ${isRequest}`, by: 'name' };

export interface RequestFigures {
  readonly name: string;
  readonly requests: number;
  readonly perSecond: number;
  readonly errors: number;
  /** The steps with the first and the last request. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** By step: the requests, and the failed ones. */
  readonly counts: Series['points'];
  readonly failures: Series['points'];
}

/** The groups with the greatest share of errors come first. `message` says why some are missing, if they are. */
export async function loadRequests(source: Source, { condition, by }: RequestScope, stepSeconds: number) {
  const query = `{ ${condition} } | count_over_time() by(${by}, status)`;
  const { series, message } = await spanSteps(source, query, stepSeconds);
  const found = [...Map.groupBy(series, ({ labels }) => labels[by] ?? '')]
    .map(([name, own]): RequestFigures => {
      const failed = own.filter(({ labels }) => labels.status === 'error');
      const [requests, counts] = [totalOf(own), sumOf(own)];
      return {
        ...{ name, requests, counts, errors: totalOf(failed), failures: sumOf(failed) },
        perSecond: requests / ((source.toMs - source.fromMs) / 1000),
        ...activePeriod(source, counts, stepSeconds),
      };
    })
    .filter(({ requests }) => requests > 0)
    .sort((a, b) => b.errors / b.requests - a.errors / a.requests || b.requests - a.requests);
  return { found, message, stepSeconds };
}

/** The values of `service.version`, the one that appeared last first. Requests without one have the name ''. */
export async function loadVersions(source: Source, service: string, stepSeconds: number): Promise<RequestFigures[]> {
  const { found } = await loadRequests(source, { ...scopeOf(service), by: 'resource.service.version' }, stepSeconds);
  return found.sort((a, b) => b.firstMs - a.firstMs || b.lastMs - a.lastMs);
}

export interface Call {
  readonly from: string;
  readonly to: string;
  readonly isToDatabase: boolean;
  readonly count: number;
  readonly perSecond: number;
  readonly errors: number;
}

/** Finding the parents of spans takes a second for a million, so calls are first read from about this many requests. */
const mappedRequestsMax = 20_000;

/** When the newest requests of the source begin whose calls are read at first. Undefined if all of them are read. */
export function callsStartMs(source: Source, services: readonly RequestFigures[]): number | undefined {
  const steps = [...sumOf(services.map(({ counts }) => ({ points: counts })))].sort(([a], [b]) => b - a);
  const lastStep = steps.findLast(([time]) => time * 1000 >= source.toMs)?.[0] ?? Infinity;
  let requests = 0;
  for (const [time, count] of steps) {
    if (requests >= mappedRequestsMax && count > 0) return Math.max(source.fromMs, time * 1000);
    if (time <= lastStep) requests += count;
  }
  return undefined;
}

const [parent, database, formerDatabase] = [`parent.${serviceField}`, 'span.db.system.name', 'span.db.system'];

/** A service calls another one if its span is the parent of the other's. Databases are known from their clients' spans. */
export async function loadCalls(source: Source): Promise<Call[]> {
  const count = (condition: string, by: readonly string[]) =>
    spanTotals(source, `{ ${condition} } | count_over_time() by(${[...by, serviceField, 'status']})`);
  const [children, queries] = await Promise.all([
    count('', [parent]),
    count(`${database} != nil || ${formerDatabase} != nil`, [database, formerDatabase]),
  ]);
  const parts = [
    ...children.totals.map((total) => ({
      ...total,
      from: total.labels[parent],
      to: total.labels[serviceField],
      isToDatabase: false,
    })),
    ...queries.totals.map((total) => ({
      ...total,
      from: total.labels[serviceField],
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
      perSecond: sum(own) / ((source.toMs - source.fromMs) / 1000),
      errors: sum(own.filter(({ labels }) => labels.status === 'error')),
    }),
  );
}

export interface Neighbour extends Call {
  /** The other service, or the database. */
  readonly name: string;
  /** Of the called service's spans. NaN for a database. */
  readonly p95Seconds: number;
}

/**
 * The callers and dependencies of a service, those with the greatest share of errors first. Unless `isWhole`, a busy
 * tenant's calls are read only in a `period` that ends with the service's last request.
 */
export async function loadNeighbours(source: Source, service: string, stepSeconds: number, isWhole = false) {
  const services = isWhole ? [] : (await loadRequests(source, scopeOf(), stepSeconds)).found;
  const toMs = services.find(({ name }) => name === service)?.lastMs ?? source.toMs;
  const fromMs = callsStartMs({ ...source, toMs }, services);
  const period = fromMs === undefined ? undefined : { fromMs, toMs };
  const own = `${parent} != ${serviceField} && (${parent} = ${quote(service)} || ${serviceField} = ${quote(service)})`;
  const [calls, { totals }] = await Promise.all([
    loadCalls({ ...source, ...period }),
    spanTotals(
      { ...source, ...period },
      `{ ${own} } | quantile_over_time(duration, .95) by(${parent}, ${serviceField})`,
    ),
  ]);
  const p95Of = ({ from, to, isToDatabase }: Call) =>
    totals.find(({ labels }) => !isToDatabase && labels[parent] === from && labels[serviceField] === to)?.value;
  const neighbours = calls
    .filter(({ from, to, isToDatabase }) => isToDatabase || from !== to)
    .sort((a, b) => b.errors / b.count - a.errors / a.count || b.count - a.count)
    .map((call): Neighbour => {
      return { ...call, name: call.from === service ? call.to : call.from, p95Seconds: p95Of(call) ?? Number.NaN };
    });
  return {
    period,
    callers: neighbours.filter(({ to, isToDatabase }) => to === service && !isToDatabase),
    dependencies: neighbours.filter(({ from }) => from === service),
  };
}
