// Says when an alerting rule would have fired.
import { GrpcError, Status } from '@signaldb/grpc';
import type { Labels } from '@signaldb/promql';
import { parsePromqlResult, type RulePreviewRequest } from '@signaldb/protocol';
import { groupOf, parseDefinition, previewAlerts, type Rule, type Sample, sampleAt, samplesOf } from '@signaldb/rules';
import { Semaphore } from '@signaldb/runtime/async';
import { ClusterStorage } from './cluster-storage.ts';
import { checkOwnLabels } from './owners.ts';
import { ticketOf } from './query-results.ts';
import { type RulesHost, siteOf } from './rules-host.ts';

/** PromQL and LogQL need one query for all steps. TraceQL and SQL need one for each. */
const stepsMax = { promql: 1500, logql: 1500, traceql: 120, sql: 120 };
const seriesMax = 500;
/** The tenants and teams whose previews run at once, and the previews that wait for each. */
const tenantsMax = 8;
const queuedMax = 8;

interface Steps {
  readonly tenant: string;
  /** The times of the queries, which lie `offsetMs` before those of the alerts. */
  readonly timesMs: readonly number[];
  readonly stepMs: number;
  readonly offsetMs: number;
}

async function* resultsOf(rule: Rule, { tenant, timesMs, stepMs, offsetMs }: Steps, storage: ClusterStorage) {
  let samplesAt = (timeMs: number): Promise<Sample[]> | Sample[] => storage.query({ ...rule, timeMs });
  if (rule.language === 'promql' || rule.language === 'logql') {
    const ticket = ticketOf(
      { ...rule, timeMs: timesMs.at(-1)! },
      { tenant, limit: seriesMax },
      { startMs: timesMs[0]!, stepMs },
    );
    const result = parsePromqlResult(await storage.run(ticket, rule));
    const byTime = new Map(timesMs.map((timeMs): [number, Sample[]] => [timeMs, []]));
    for (const series of result.type === 'matrix' ? result.series : [])
      for (const [i, timeMs] of series.timesMs.entries()) byTime.get(timeMs)?.push(sampleAt(series, i));
    samplesAt = (timeMs) => (result.type === 'matrix' ? byTime.get(timeMs)! : samplesOf(result));
  }
  for (const timeMs of timesMs) yield { timeMs: timeMs + offsetMs, samples: await samplesAt(timeMs) };
}

const busy = () => new GrpcError(Status.RESOURCE_EXHAUSTED, 'too many previews are running; try again in a moment');
/** Each pair of tenant and owner has a queue while it has previews. */
const queues = new Map<string, { readonly semaphore: Semaphore; count: number }>();

/** An owner's previews run one after the other, and never wait for those of another. */
export async function preview(request: RulePreviewRequest, rules: RulesHost, signal: AbortSignal) {
  const key = `${request.tenant}/${parseDefinition(request.definition).owner ?? ''}`;
  if (!queues.has(key) && queues.size >= tenantsMax) throw busy();
  const queue = queues.get(key) ?? { semaphore: new Semaphore({ queue: { max: queuedMax, error: busy } }), count: 0 };
  queues.set(key, queue);
  queue.count++;
  try {
    return await queue.semaphore.run(() => previewNow(request, rules, signal));
  } finally {
    if (--queue.count === 0) queues.delete(key);
  }
}

/** Its queries run one at a time, apart from those of the tenant's rules. */
async function previewNow(request: RulePreviewRequest, { host, config }: RulesHost, signal: AbortSignal) {
  const { tenant, definition, startMs, endMs } = request;
  // The default offset for late data would only hide the newest data from a preview.
  const defaults = { ...config, queryOffsetMs: config.queryOffsetMs ?? 0 };
  const { rules, owner, intervalMs, queryOffsetMs: offsetMs } = groupOf(parseDefinition(definition), defaults);
  const rule = rules[0]!;
  const stepMs = intervalMs * Math.max(1, Math.ceil((endMs - startMs) / intervalMs / stepsMax[rule.language]));
  // LogQL's steps are multiples of their length.
  const firstMs = Math.floor(Math.max(0, startMs - offsetMs) / stepMs) * stepMs;
  const length = Math.max(1, Math.floor((endMs - offsetMs - firstMs) / stepMs) + 1);
  const timesMs = Array.from({ length }, (_, i) => firstMs + i * stepMs);
  const limits = { ...config, seriesMax };
  const storage = new ClusterStorage({ host, config: limits, tenant, owner, retryUntilMs: 0, signal });
  const results = resultsOf(rule, { tenant, timesMs, stepMs, offsetMs }, storage);
  const checkLabels = (_: Rule, labels: Labels): void => checkOwnLabels(host.access, { tenant, owner }, rule, labels);
  const alerts = await previewAlerts(rule, results, { ...siteOf(config, tenant), checkLabels }, signal).catch(
    ({ message, cause }: Error) => {
      const isUnavailable = (cause as GrpcError | undefined)?.code === Status.UNAVAILABLE;
      throw new GrpcError(isUnavailable ? Status.UNAVAILABLE : Status.INVALID_ARGUMENT, message);
    },
  );
  return { language: rule.language, stepMs, alerts };
}
