// A tenant whose pods, senders and attribute keys are new each day. It knows what it has sent.
import { randomBytes } from 'node:crypto';
import { pipelineClient, pipelineFile } from '../../system/pipeline-client.ts';
import { connectPrometheus } from '../../system/prometheus-client.ts';
import type { AgedCluster } from './aged-cluster.ts';

export const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
export const retentionDays = 3;
const retentionMs = retentionDays * dayMs;
const agesMs = [45_000, 30_000, 15_000, 1000];

const rules = [
  { record: 'pod:memory:max', expr: 'max by (pod) (max_over_time(memory_bytes{job="service-1"}[13h]))' },
  { alert: 'Down', expr: 'last_over_time(up[13h]) == 0' },
];
const logRules = [
  { alert: 'Panics', expr: 'sum by (pod) (count_over_time({service_name="service-1"} |= "panic" [13h]))' },
];

const requests = pipelineFile('requests', {
  sources: [{ id: 'spans', type: 'table', config: { table: 'traces', from: 'beginning' } }],
  processors: [
    {
      id: 'hourly',
      type: 'rollup',
      inputs: ['spans'],
      config: {
        table: 'requests',
        time: 'start_time',
        every: '1h',
        by: ['service_name'],
        aggregates: { spans: 'count(*)' },
        retention: `${retentionDays}d`,
      },
    },
  ],
});

const attributes = (all: Readonly<Record<string, string>>): object[] =>
  Object.entries(all).map(([key, stringValue]) => ({ key, value: { stringValue } }));
const seconds = (ms: number): number => Math.floor(ms / 1000);

export class Tenant {
  readonly name: string;
  readonly #aged: AgedCluster;
  readonly #pods: number;
  readonly #api: ReturnType<typeof pipelineClient>;
  readonly #sent: { readonly atMs: number; readonly traceId: string }[] = [];

  constructor(aged: AgedCluster, name: string, pods: number) {
    [this.#aged, this.name, this.#pods] = [aged, name, pods];
    this.#api = pipelineClient(this.#origin('routerHttp'), { 'x-scope-orgid': name });
  }

  #origin(port: 'routerHttp' | 'otlpHttp'): string {
    return `http://127.0.0.1:${this.#aged.cluster.ports[port]}`;
  }

  /** A step of the clock ends idle connections, so each request has its own. */
  get #headers(): Record<string, string> {
    return { 'x-scope-orgid': this.name, 'x-signaldb-sender': `agent-${this.#day}`, connection: 'close' };
  }

  get #day(): string {
    return `day${Math.floor(this.#aged.now() / dayMs)}`;
  }

  // biome-ignore lint/suspicious/noExplicitAny: JSON of many shapes
  async #call(url: string, body?: object): Promise<any> {
    const headers = { ...this.#headers, 'content-type': 'application/json' };
    const response = await fetch(url, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${url} responded with ${response.status}: ${text.slice(0, 300)}`);
    return text && JSON.parse(text);
  }

  #get(path: string, parameters: object = {}) {
    return this.#call(`${this.#origin('routerHttp')}${path}?${new URLSearchParams({ ...parameters })}`);
  }

  #post(path: string, body: object) {
    return this.#call(this.#origin(path.startsWith('/api/') ? 'routerHttp' : 'otlpHttp') + path, body);
  }

  async #sql(sql: string): Promise<Record<string, unknown>> {
    return (await this.#post('/api/sql', { sql })).rows[0];
  }

  /** Call it when the tables exist. They are too small to get roll-ups by themselves. */
  async addRulesAndPipeline(): Promise<void> {
    for (const table of ['traces', 'logs', 'metrics_gauge'])
      await this.#sql(`ALTER TABLE ${table} SET TBLPROPERTIES ('signaldb.wanted.rollUps' = 'true')`);
    const groups = [
      { name: 'metrics', interval: '20m', rules },
      { name: 'logs', interval: '20m', language: 'logql', rules: logRules },
    ];
    await this.#post('/api/rules?namespace=aging', { groups });
    await this.#api.start('requests', requests);
  }

  /** Sends four samples, lines and spans for each pod. */
  async send(): Promise<void> {
    const [atMs, day] = [this.#aged.now(), this.#day];
    const pods = Array.from({ length: this.#pods }, (_, i) => ({
      job: `service-${i % 10}`,
      pod: `pod-${day}-${i}`,
      traceId: randomBytes(16).toString('hex'),
      isBad: (i + this.#sent.length) % 23 === 0,
    }));
    const times = agesMs.map((ms) => atMs - ms);
    const series = (labels: Record<string, string>, valueAt: (ms: number) => number) => ({
      labels,
      samples: times.map((ms) => [ms, valueAt(ms)] as const),
    });
    await connectPrometheus(this.#origin('otlpHttp'), '', this.#headers).write(
      pods.flatMap(({ job, pod, isBad }) => [
        series({ __name__: 'up', job, pod }, () => +!isBad),
        series({ __name__: 'memory_bytes', job, pod }, (ms) => ms % 1e6),
        series({ __name__: 'requests_total', job, pod }, (ms) => seconds(ms % dayMs)),
        series({ __name__: `feature_${day}`, job, pod, [`label_${day}`]: 'on' }, () => 1),
      ]),
    );
    const streams = pods.map(({ job, pod, traceId, isBad }) => ({
      stream: { service_name: job, pod },
      values: times.map((ms) => [
        `${ms}000000`,
        `msg=${isBad ? 'panic' : 'ok'} id=${traceId}`,
        { [`field_${day}`]: 'on' },
      ]),
    }));
    await this.#post('/loki/api/v1/push', { streams });
    const resourceSpans = pods.map(({ job, pod, traceId, isBad }) => {
      const spans = times.map((ms, n) => ({
        traceId,
        spanId: `${n + 1}`.repeat(16),
        parentSpanId: n > 0 ? '1'.repeat(16) : '',
        name: `GET /${n > 0 ? n : day}`,
        kind: 2,
        startTimeUnixNano: `${ms}000000`,
        endTimeUnixNano: `${ms + 20}000000`,
        status: { code: isBad ? 2 : 0 },
        attributes: attributes({ [`flag.${day}`]: 'on' }),
      }));
      const resource = { attributes: attributes({ 'service.name': job, 'k8s.pod.name': pod, 'service.version': day }) };
      return { resource, scopeSpans: [{ spans }] };
    });
    await this.#post('/v1/traces', { resourceSpans });
    this.#sent.push({ atMs, traceId: pods[0]!.traceId });
  }

  /** Opens a dashboard of the last day, and silences a pod. */
  async look(): Promise<void> {
    const end = Math.ceil(this.#aged.now() / hourMs) * 3600;
    const range = { start: end - 86_400, end, step: 3600 };
    const pod = `pod-${this.#day}-1`;
    await this.#get('/prometheus/api/v1/query_range', { ...range, query: 'sum by (job) (rate(requests_total[1h]))' });
    await this.#get('/loki/api/v1/query_range', { ...range, query: `{pod="${pod}"} | logfmt` });
    await this.#get('/api/search', { start: range.start, end, q: '{ status = error }' });
    await this.#post('/api/silences', { matchers: [{ name: 'pod', value: pod }], duration: '8h', comment: pod });
  }

  /** All rows within the retention are there once, in every language, and expired ones are gone. */
  async problems(): Promise<string[]> {
    const endMs = Math.ceil(this.#aged.now() / hourMs) * hourMs;
    const [start, end] = [seconds(endMs - retentionMs), seconds(endMs)];
    const kept = this.#sent.filter(({ atMs }) => atMs > 1000 * start);
    const wanted = kept.length * this.#pods * agesMs.length;
    const instant = async (api: string, query: string): Promise<unknown> =>
      (await this.#get(`/${api}/api/v1/query`, { time: end, query })).data.result[0]?.value[1];
    const { oldestMs, ...counts } = await this.#sql(`SELECT (SELECT min(time) / 1e6 FROM logs) AS "oldestMs",
      (SELECT count(*) FROM logs WHERE time > ${start}000000000) AS "SQL of logs",
      (SELECT count(*) FROM traces WHERE start_time > ${start}000000000) AS "SQL of traces",
      (SELECT sum(spans) FROM requests WHERE window_start >= to_timestamp(${start})) AS "the pipeline"`);
    counts.PromQL = await instant('prometheus', `sum(count_over_time(up[${retentionDays}d]))`);
    counts.LogQL = await instant('loki', `sum(count_over_time({service_name=~".+"}[${retentionDays}d]))`);
    counts.TraceQL = (
      await this.#get('/api/metrics/query', { start, end, q: '{} | count_over_time()' })
    ).series?.[0]?.value;
    await this.#get(`/api/traces/${kept[0]!.traceId}`);
    const problems = Object.entries(counts).flatMap(([name, count]) =>
      Number(count) === wanted ? [] : `${name} counts ${count} of ${wanted} rows`,
    );
    return endMs - Number(oldestMs) > retentionMs + dayMs ? [...problems, 'expired lines are still there'] : problems;
  }

  /** What its lists show since a time. */
  async lists(sinceMs: number): Promise<string> {
    const range = { start: seconds(sinceMs), end: seconds(this.#aged.now()) };
    const paths = ['/prometheus/api/v1/labels', '/prometheus/api/v1/label/__name__/values', '/loki/api/v1/labels'];
    const lists = await Promise.all(paths.map(async (path) => (await this.#get(path, range)).data ?? []));
    const { tagValues } = await this.#get('/api/search/tag/service.version/values', range);
    const { tagNames } = await this.#get('/api/search/tags', range);
    return JSON.stringify([...lists, tagValues, tagNames]);
  }
}
