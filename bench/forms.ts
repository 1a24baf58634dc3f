// Compares the CPU time of the panel "CPU, in cores" for one Prometheus server, for a pair, and for deltas. The engine
// reads roll-ups from memory: copies of one hour, without churn. `--pods N` sets the size; each pod has two containers.
import { parseArgs } from 'node:util';
import { builtInDashboards } from '@signaldb/dashboard-files/built-in';
import { readDashboard, requestsOf, withValues } from '@signaldb/dashboards';
import { hourMs } from '@signaldb/side-files/day-index';
import { mergeSegments } from '../packages/query/metric-engine/src/roll-up/merge-segments.ts';
import type { MetricStore } from '../packages/query/metric-engine/src/select/point-groups.ts';
import { seriesSourceOf } from '../packages/query/metric-engine/src/series-source.ts';
import { inScope, otlpMetric, otlpRequest } from '../packages/query/metric-engine/src/testing/otlp-points.ts';
import { rolledUpStore, segmentsOf, written } from '../packages/query/metric-engine/src/testing/rolled-up-store.ts';
import { inBatches } from '../packages/query/metric-engine/src/testing/test-store.ts';
import { rangeQuery } from '../packages/query/promql/src/index.ts';
import { figure, hardware, printTable } from './report.ts';

const forms = ['one server', 'a pair', 'deltas'] as const;
type Form = (typeof forms)[number];
const firstHour = Date.UTC(2026, 0, 1) / hourMs;
const [intervalMs, days] = [30_000, 31];
/** Those of a process with 2 GiB. */
const limits = { samplesMax: 10_000_000, seriesMax: 250_000 };

function requestOf(form: Form, pod: number, replica: number): object {
  const isDelta = form === 'deltas';
  const points = ['app', 'proxy'].flatMap((container) => {
    const attributes = { namespace: `team-${pod % 80}`, pod: `pod-${pod}`, container, replica: `${replica}` };
    let total = 0;
    return Array.from({ length: hourMs / intervalMs }, (_, i) => {
      const timeMs = firstHour * hourMs + i * intervalMs + 1 + ((pod * 7919 + replica * 11_000) % (intervalMs - 1));
      const used = (pod * 31 + i * i) % 4000;
      total += used;
      return {
        timeMs,
        attributes,
        asDouble: (isDelta ? used : total) / 1000,
        startMs: isDelta ? timeMs - intervalMs : 0,
      };
    });
  });
  const metric = otlpMetric(isDelta ? 'deltaCounter' : 'counter', 'container_cpu_usage_seconds_total', points);
  return inScope(isDelta ? 'library' : 'prometheus.remote_write', otlpRequest({}, metric));
}

async function storeOf(form: Form, pods: number): Promise<MetricStore> {
  const replicas = form === 'a pair' ? [0, 1] : [0];
  const groups = Array.from({ length: Math.ceil(pods / 100) }, (_, part) =>
    inBatches(
      ...replicas.flatMap((one) => Array.from({ length: 100 }, (_, i) => requestOf(form, 100 * part + i, one))),
    ),
  );
  const [{ file, table }] = (await segmentsOf(new Map([[firstHour, groups.flat()]]))) as [Segment];
  const hoursOf = (day: number): number[] => Array.from({ length: 24 }, (_, hour) => firstHour + 24 * day + hour);
  const inputs = hoursOf(0).map((baseHour) => ({ file, baseHour, hours: [baseHour] }));
  const merged = await written((path) => mergeSegments({ inputs, baseHour: firstHour, path }));
  const segments = Array.from({ length: days }, (_, day) => {
    const hours = hoursOf(day);
    return { table, key: `${day}`, file: merged, baseHour: hours[0]!, hours, allHours: hours };
  });
  return rolledUpStore(new Map(), segments, { replicaLabels: ['replica'], ...limits });
}

type Segment = Awaited<ReturnType<typeof segmentsOf>>[number];

async function cpuMsOf(store: MetricStore, length: number, isGrafana: boolean): Promise<number> {
  const { json } = builtInDashboards.find(({ uid }) => uid === 'builtin-kubernetes-cluster')!;
  const panel = readDashboard(json).panels.find(({ title }) => title === 'CPU, in cores')!;
  const toMs = (firstHour + 24 * days - 7) * hourMs;
  const [{ text, stepMs, fromMs }] = requestsOf(isGrafana ? { ...panel, maxDataPoints: 900 } : panel, {
    ...{ scope: withValues(() => undefined, { cluster: '' }), selections: [], widthPixels: 900 },
    ...{ range: { fromMs: toMs - 24 * length * hourMs, toMs }, samplesMs: [intervalMs] },
  }) as [ReturnType<typeof requestsOf>[number]];
  const options = { source: seriesSourceOf(store), limits, dividesSteps: true, isLarge: stepMs % hourMs !== 0 };
  const before = process.cpuUsage();
  const result = await rangeQuery(text, { startMs: fromMs, endMs: toMs, stepMs }, options);
  const { user, system } = process.cpuUsage(before);
  if (!('series' in result) || result.series.length !== 80) throw new Error('the panel lacks namespaces');
  return (user + system) / 1000;
}

export async function main(args: string[]): Promise<void> {
  const pods = Number(parseArgs({ args, options: { pods: { type: 'string', default: '4000' } } }).values.pods);
  const ranges = { 'a day': [1, false], 'a week': [7, false], 'a week in Grafana': [7, true], 'a month': [30, false] };
  const rows = [['CPU ms', ...Object.keys(ranges)]];
  for (const form of forms) {
    const store = await storeOf(form, pods);
    const row: string[] = [form];
    for (const [length, isGrafana] of Object.values(ranges) as [number, boolean][])
      row.push(figure(await cpuMsOf(store, length, isGrafana)));
    rows.push(row);
  }
  console.log(`${2 * pods} containers; ${hardware()}.`);
  printTable(rows);
}
