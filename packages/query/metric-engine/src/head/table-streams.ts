import type { Metric } from '../rows/metric.ts';
import type { CopyStream, CopyTarget, HeadStreams } from '../select/head-request.ts';
import { isPromoted, type LabelRules } from '../select/stream-labels.ts';
import { IndexStreams, type StreamSource } from '../select/stream-source.ts';
import { noLabel } from '../series-index/group-index.ts';
import type { HeadTable } from './generation.ts';
import type { LabelIndex } from './label-index.ts';
import type { RequestedPoints } from './requested-points.ts';

function metricsOf({ metrics, metricOf }: LabelIndex, ids: Int32Array): number[] {
  const used: number[] = [];
  const isUsed = new Uint8Array(metrics.length);
  for (let i = 0; i < ids.length; i++) {
    const metric = metricOf[ids[i]!]!;
    if (isUsed[metric] === 0) used.push(metric);
    isUsed[metric] = 1;
  }
  return used;
}

/** The matching streams of one table, read in place. `encodeStreams` copies them for another thread or process. */
export class TableStreams implements HeadStreams {
  readonly table: string;
  readonly ids: Int32Array;
  readonly metrics: readonly Metric[];
  readonly metricOf: Int32Array;
  readonly usedMetrics: readonly number[];
  /** None of the samples within the request's times is earlier. A querier of release 0.7 relies on it. */
  readonly minTimeMs: number;
  readonly source: StreamSource;
  readonly replicas: readonly (readonly string[])[];
  readonly points: RequestedPoints;

  constructor({ table, labels }: HeadTable, ids: Int32Array, points: RequestedPoints, rules: LabelRules) {
    this.table = table.name;
    this.ids = ids;
    this.metrics = labels.metrics;
    this.metricOf = labels.metricOf;
    this.usedMetrics = metricsOf(labels, ids);
    this.minTimeMs = Math.min(...points.inContext.map(({ minTimeMs }) => minTimeMs));
    this.source = new IndexStreams(labels.hashedSets(), rules);
    this.points = points;
    this.replicas = (rules.replicaLabels ?? []).map((name) => this.#twoValuesOf(labels, name, rules));
  }

  samplesMaxOf(id: number): number {
    return this.points.samplesMaxOf(id);
  }

  copier(target: CopyTarget): CopyStream {
    return this.points.copier(target);
  }

  #twoValuesOf(labels: LabelIndex, name: string, rules: LabelRules): string[] {
    const number = labels.nameNumber(name);
    if (number < 0) return [''];
    const isOfResources = isPromoted(rules, name);
    const hasPoints = (id: number) => this.points.inContext.some((generation) => generation.has(id));
    const found: number[] = [];
    for (let i = 0; i < this.ids.length && found.length < 2; i++) {
      const label = labels.labelOf(this.ids[i]!, number, isOfResources);
      if (label !== found[0] && hasPoints(this.ids[i]!)) found.push(label);
    }
    return found.map((label) => (label === noLabel ? '' : labels.values[label]!));
  }
}
