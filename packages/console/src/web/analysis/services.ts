// Rates and errors of services, counted from their spans.
import { isRequest, quote } from '../model/queries.ts';
import { type Series, sumOf, totalOf } from '../model/series.ts';
import { fittedStep } from '../model/time-range.ts';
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

/** The requests of all services. */
export interface AllRequests {
  readonly found: readonly RequestFigures[];
  readonly stepSeconds: number;
}

const countsOf = ({ found }: AllRequests): Series['points'] => sumOf(found.map(({ counts }) => ({ points: counts })));

/** Whether a step has far too many requests to read their calls, and can be divided. */
const isCrowded = (count: number, stepSeconds: number): boolean => count > 8 * mappedRequestsMax && stepSeconds > 1;

/** The step that ends at `time`, and its requests by shorter steps. */
async function zoomInto(source: Source, time: number, stepSeconds: number): Promise<[Source, AllRequests]> {
  const fromMs = Math.max(source.fromMs, (time - stepSeconds) * 1000);
  const step = { ...source, fromMs, toMs: Math.min(source.toMs, time * 1000) };
  return [step, await loadRequests(step, scopeOf(), fittedStep({ fromMs: 0, toMs: stepSeconds * 1000 }, 60))];
}

/** When the newest requests of the source begin whose calls are read at first. Undefined if all of them are read. */
export async function callsStartMs(
  source: Source,
  all: AllRequests,
  wanted = mappedRequestsMax,
): Promise<number | undefined> {
  let requests = 0;
  for (const [time, count] of [...countsOf(all)].sort(([a], [b]) => b - a)) {
    if (time * 1000 <= source.fromMs || (time - all.stepSeconds) * 1000 >= source.toMs) continue;
    if (requests >= wanted && count > 0) return time * 1000;
    if (isCrowded(count, all.stepSeconds)) {
      const [step, inStep] = await zoomInto(source, time, all.stepSeconds);
      const startMs = await callsStartMs(step, inStep, wanted - requests);
      if (startMs !== undefined) return startMs;
      for (const [end, own] of countsOf(inStep)) if (end * 1000 > step.fromMs) requests += own;
    } else requests += count;
  }
  return undefined;
}

/** The end of a step with the service's last request. The step is short enough for its calls to be read. */
export async function lastRequestMs(source: Source, all: AllRequests, service: string): Promise<number> {
  const lastMs = all.found.find(({ name }) => name === service)?.lastMs;
  if (lastMs === undefined || lastMs <= source.fromMs) return source.toMs;
  const time = Math.ceil(lastMs / 1000 / all.stepSeconds) * all.stepSeconds;
  if (!isCrowded(countsOf(all).get(time) ?? 0, all.stepSeconds)) return lastMs;
  return lastRequestMs(...(await zoomInto(source, time, all.stepSeconds)), service);
}
