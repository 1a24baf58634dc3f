// Rates and errors of services, counted from their spans.
import { isRequest, quote } from '../model/queries.ts';
import { type Series, sumOf, totalOf } from '../model/series.ts';
import { activePeriod, type Source, spanSteps } from './source.ts';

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
