// Rates and errors of services, counted from their spans.
import { isRequest, quote } from '../model/queries.ts';
import { type Series, sumOf, totalOf } from '../model/series.ts';
import { finestStep, hourSeconds, overviewStep } from '../model/time-range.ts';
import { activePeriod, type Source, spanCounts } from './source.ts';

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
  /** The numbers of all requests and of failed requests in each step. */
  readonly counts: Series['points'];
  readonly failures: Series['points'];
}

/** The time in which requests are counted. Steps of hours reach noticeably beyond the range, but not into the future. */
function countedSeconds({ fromMs, toMs }: Source, stepSeconds: number): number {
  const stepMs = stepSeconds < hourSeconds ? 1 : stepSeconds * 1000;
  const endMs = Math.min(Math.ceil(toMs / stepMs) * stepMs, Math.max(toMs, Date.now()));
  return (endMs - Math.floor(fromMs / stepMs) * stepMs) / 1000;
}

/** The groups with the greatest share of errors come first. `message` says why some are missing, if they are. */
export async function loadRequests(source: Source, { condition, by }: RequestScope, leastStepSeconds: number) {
  const stepSeconds = overviewStep(source, leastStepSeconds);
  const query = `{ ${condition} } | count_over_time() by(${by}, status)`;
  const { series, message } = await spanCounts(source, query, stepSeconds);
  const found = [...Map.groupBy(series, ({ labels }) => labels[by] ?? '')]
    .map(([name, own]): RequestFigures => {
      const failed = own.filter(({ labels }) => labels.status === 'error');
      const [requests, counts] = [totalOf(own), sumOf(own)];
      return {
        ...{ name, requests, counts, errors: totalOf(failed), failures: sumOf(failed) },
        perSecond: requests / countedSeconds(source, stepSeconds),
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

/** The first request to each of `loadVersions`' versions that began after the oldest one. */
export const versionStarts = (versions: readonly RequestFigures[]): { timeMs: number; text: string }[] =>
  versions
    .filter(({ name, firstMs }) => name && firstMs > versions.at(-1)!.firstMs + 60_000)
    .map(({ name, firstMs }) => ({ timeMs: firstMs, text: `First request to version ${name}` }));

/** Finding the parents of spans takes a second for a million, so calls are first read from about this many requests. */
const mappedRequestsMax = 20_000;

/** The requests of all services. */
export interface AllRequests {
  readonly found: readonly RequestFigures[];
  readonly stepSeconds: number;
}

const countsOf = ({ found }: AllRequests): Series['points'] => sumOf(found.map(({ counts }) => ({ points: counts })));

/** Whether a step has far too many requests to read their calls, and can be divided. */
const isCrowded = (count: number, stepSeconds: number): boolean => count > 3 * mappedRequestsMax && stepSeconds > 1;

/** Finding the end of a sample and finding its start divide the same steps, so each is loaded once. */
const dividedSteps = new WeakMap<AllRequests, Map<number, AllRequests>>();

/** The step that ends at `time`, and its requests by shorter steps. */
async function zoomInto(source: Source, time: number, all: AllRequests): Promise<[Source, AllRequests]> {
  const { stepSeconds } = all;
  const fromMs = Math.max(source.fromMs, (time - stepSeconds) * 1000);
  const step = { ...source, fromMs, toMs: Math.min(source.toMs, time * 1000) };
  const shorter = stepSeconds > hourSeconds ? hourSeconds : finestStep({ fromMs: 0, toMs: stepSeconds * 1000 }, 60);
  const known = dividedSteps.get(all) ?? new Map<number, AllRequests>();
  const divided = known.get(time) ?? (await loadRequests(step, scopeOf(), shorter));
  dividedSteps.set(all, known.set(time, divided));
  return [step, divided];
}

/** When the newest requests of the source begin whose calls are read at first. Undefined if all of them are read. */
export async function callsStartMs(source: Source, all: AllRequests): Promise<number | undefined> {
  let requests = 0;
  async function walkBack(range: Source, steps: AllRequests): Promise<number | undefined> {
    for (const [time, count] of [...countsOf(steps)].sort(([a], [b]) => b - a)) {
      if (time * 1000 <= range.fromMs || (time - steps.stepSeconds) * 1000 >= range.toMs) continue;
      if (requests >= mappedRequestsMax && count > 0) return time * 1000;
      if (isCrowded(count, steps.stepSeconds)) {
        const startMs = await walkBack(...(await zoomInto(range, time, steps)));
        if (startMs !== undefined) return startMs;
      } else requests += count;
    }
    return undefined;
  }
  return walkBack(source, all);
}

/** The end of a step with the service's last request. The step is short enough for its calls to be read. */
export async function lastRequestMs(source: Source, all: AllRequests, service: string): Promise<number> {
  const lastMs = all.found.find(({ name }) => name === service)?.lastMs;
  if (lastMs === undefined || lastMs <= source.fromMs) return source.toMs;
  const time = Math.ceil(lastMs / 1000 / all.stepSeconds) * all.stepSeconds;
  if (!isCrowded(countsOf(all).get(time) ?? 0, all.stepSeconds)) return lastMs;
  return lastRequestMs(...(await zoomInto(source, time, all)), service);
}
