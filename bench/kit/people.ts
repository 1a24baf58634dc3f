// What people ask while the load arrives: a panel each second, and two long scans in every third minute.
import { Cluster } from '../fleet/cluster.ts';
import { workloads } from '../fleet/logs/lines.ts';
import { exchange, type Reply, uncompressed } from './sender.ts';
import { pause } from './system.ts';

export interface Asked {
  readonly name: string;
  readonly kind: 'alone' | 'beside scans' | 'scan';
  readonly ms: number;
  readonly error: string | undefined;
  readonly isShed: boolean;
}

const step = 15;

/** A request for the last 15 minutes. Graphs are aligned to their steps, as Grafana does. */
function recent(path: string, parameters: Record<string, string | number>): string {
  const unit = Number(parameters.step ?? 1);
  const end = unit * Math.floor(Date.now() / 1000 / unit);
  const entries = Object.entries({ ...parameters, start: end - 900, end });
  return `${path}?${new URLSearchParams(entries.map(([name, value]): [string, string] => [name, String(value)]))}`;
}

export const promql = (query: string): string => recent('/prometheus/api/v1/query_range', { query, step });
const logql = (query: string): string => recent('/loki/api/v1/query_range', { query, step });
const traceql = (q: string): string => recent('/api/metrics/query_range', { q, step });
const allLines = '{k8s_cluster_name="production"}';

/** Panels of one pod, job or service have another one in each round. Those of the whole cluster are refreshed. */
export function panelsOf(cluster: Cluster, round: number): Record<string, () => string> {
  const { namespace, job, pod } = cluster.namesOf((571 * round) % cluster.pods, 0);
  const logging = `{service_name="${cluster.namesOf(workloads[3 + ((7 * round) % 40)]!.firstSlot, 0).job}"}`;
  const service = `resource.service.name = "svc-${(7 * round) % 50}"`;
  const buckets = `http_request_duration_seconds_bucket{job="${job}"}`;
  return {
    "a pod's memory": () => promql(`sum by (container) (container_memory_working_set_bytes{pod="${pod}"})`),
    "a namespace's CPU by pod": () =>
      promql(`sum by (pod) (rate(container_cpu_usage_seconds_total{namespace="${namespace}"}[2m]))`),
    "a job's p99": () => promql(`histogram_quantile(0.99, sum by (route, le) (rate(${buckets}[2m])))`),
    'CPU by namespace': () => promql('sum by (namespace) (rate(container_cpu_usage_seconds_total[2m]))'),
    "a service's newest lines": () => recent('/loki/api/v1/query_range', { query: logging, limit: 100 }),
    "a service's lines with a word": () => logql(`sum(count_over_time(${logging} |= "error" [${step}s]))`),
    'log volume by level': () => logql(`sum by (detected_level) (count_over_time(${allLines}[${step}s]))`),
    "a service's failed traces": () => recent('/api/search', { q: `{ ${service} && status = error }`, limit: 20 }),
    "a service's rate by operation": () => traceql(`{ ${service} } | rate() by (name)`),
    'errors by service': () => traceql('{ status = error } | rate() by (resource.service.name)'),
  };
}

/** Each has another constant, so no cache has its result. */
export const scans: Record<string, (round: number) => string> = {
  'all lines, after `json`': (round) =>
    logql(`sum by (status) (count_over_time(${allLines} | json | status != "${round}" | __error__="" [${step}s]))`),
  'all spans, by a pattern': (round) =>
    traceql(`{ span.url.path =~ ".*/r1.*${round}.*" } | quantile_over_time(duration, .99) by (resource.service.name)`),
};

/** Sends a query. A partial result counts as an error. */
export async function query(url: string, signal?: AbortSignal): Promise<Reply & { error: string | undefined }> {
  const reply = await exchange(url, { headers: uncompressed, signal });
  const { status, text } = reply;
  return {
    ...reply,
    error: status === 200 && !text.includes('"PARTIAL"') ? undefined : `${status} ${text.slice(-300)}`,
  };
}

/** Asks until a Unix time in milliseconds, and adds each request to `asked`. */
export async function askUntil(url: string, pods: number, endMs: number, asked: Asked[]): Promise<void> {
  let scanning = 0;
  async function ask(name: string, kind: Asked['kind'], path: string): Promise<void> {
    const beganMs = performance.now();
    const { error, status } = await query(url + path);
    asked.push({ name, kind, ms: performance.now() - beganMs, error, isShed: status === 429 || status === 503 });
    if (error && kind === 'scan') await pause(1000);
  }
  async function showPanels(): Promise<void> {
    const cluster = new Cluster(pods);
    for (let round = 0; Date.now() < endMs; round++)
      for (const [name, pathOf] of Object.entries(panelsOf(cluster, round)))
        await Promise.all([ask(name, scanning > 0 ? 'beside scans' : 'alone', pathOf()), pause(1000)]);
  }
  const startMs = Date.now();
  const isScanTime = (): boolean => Math.floor((Date.now() - startMs) / 60_000) % 3 === 1;
  async function scan(name: string): Promise<void> {
    for (let round = 0; Date.now() < endMs; await pause(100)) {
      scanning++;
      while (isScanTime() && Date.now() < endMs) await ask(name, 'scan', scans[name]!(round++));
      scanning--;
    }
  }
  await Promise.all([showPanels(), ...Object.keys(scans).map(scan)]);
}
