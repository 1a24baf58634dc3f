// Finds the version, pod or node to which a change is confined.
import { isRequest, matcher, quote } from '../../model/queries.ts';
import { serviceField } from '../services.ts';
import type { Source } from '../source.ts';
import { changeKinds } from './change-kinds.ts';
import { isErrorLine, isRejected } from './changes.ts';
import { type Change, Measures, type Period, type Points, valuesOf } from './measures.ts';

/** Resource attributes. The last two stand in for those of Kubernetes. */
const dimensions = [
  { name: 'version', attribute: 'service.version' },
  { name: 'pod', attribute: 'k8s.pod.name' },
  { name: 'node', attribute: 'k8s.node.name' },
  { name: 'host', attribute: 'host.name' },
  { name: 'instance', attribute: 'service.instance.id' },
];

/** A part of a service, such as its version 1.5.0. */
export interface Confinement {
  readonly name: string;
  readonly attribute: string;
  readonly value: string;
}

interface Totals {
  readonly sum: number;
  readonly weight: number;
}

/** The totals of the processes that have these values of the dimensions, before a change and during it. */
export interface Cohort {
  readonly values: readonly string[];
  readonly before: Totals;
  readonly during: Totals;
}

const excessShareMin = 0.8;
/** The mean of the other parts may rise by this share of the faulty part's rise. */
const othersRiseMax = 0.15;
const othersWeightMin = 10;
const chanceMax = 0.001;
/** A version with at most this share of the earlier requests has come with the change. */
const newShareMax = 0.1;

const totalsOf = (cohorts: readonly Cohort[], time: 'before' | 'during'): Totals => ({
  sum: cohorts.reduce((sum, cohort) => sum + cohort[time].sum, 0),
  weight: cohorts.reduce((sum, cohort) => sum + cohort[time].weight, 0),
});

/**
 * The smallest part that has nearly all of a rise while the others stay as they were, under each of its names. A
 * version that has replaced all others at that time counts too.
 */
export function confinementsOf(cohorts: readonly Cohort[], scale: 'count' | 'seconds'): Confinement[] {
  const [before, during] = [totalsOf(cohorts, 'before'), totalsOf(cohorts, 'during')];
  const excessOf = ({ sum, weight }: Totals) => sum - weight * (before.sum / before.weight);
  const candidates = dimensions.flatMap((dimension, i) =>
    [...Map.groupBy(cohorts, ({ values }) => values[i] ?? '')].flatMap(([value, own]) => {
      const part = totalsOf(own, 'during');
      const excess = excessOf(part);
      // TraceQL has the label `nil` for spans with none of the fields.
      if (value === '' || value === 'nil' || !(excess > 0 && excess >= excessShareMin * excessOf(during))) return [];
      const others = { sum: during.sum - part.sum, weight: during.weight - part.weight };
      const sparesOthers =
        others.weight >= othersWeightMin && excessOf(others) / others.weight <= (othersRiseMax * excess) / part.weight;
      const isChance = scale === 'count' && (part.weight / during.weight) ** excess > chanceMax;
      const isRollout = dimension.name === 'version' && totalsOf(own, 'before').weight <= newShareMax * before.weight;
      return isRollout || (sparesOthers && !isChance) ? { ...dimension, value, weight: part.weight } : [];
    }),
  );
  const leastWeight = Math.min(...candidates.map(({ weight }) => weight));
  const smallest = candidates.filter(({ weight }) => weight === leastWeight).map(({ weight, ...named }) => named);
  const machines = smallest.filter(({ name }) => name !== 'version');
  return smallest.filter((one) => one === machines[0] || (one.name !== 'host' && one.name !== 'instance'));
}

type Ratio = [sums: Promise<Map<string, Points>>, weights: Promise<Map<string, Points>>];

/** Reads a change's measure by all dimensions. Undefined if the service's own spans and lines don't show it. */
function readRatio(
  measures: Measures,
  { kind, service, name = '', parent = '', filter = 'kind = client' }: Change,
): Ratio | undefined {
  const fields = dimensions.map(({ attribute }) => `resource.${attribute}`);
  const spans = (condition: string, call = 'count_over_time()') =>
    measures.spans(`${serviceField} = ${quote(service)} && (${condition})`, call, ...fields);
  const lines = (stage: string) =>
    measures.lines(
      `{${matcher('service_name', service)}}${stage}`,
      ...dimensions.map(({ attribute }) => attribute.replaceAll('.', '_')),
    );
  const failures = (all: string): Ratio => [spans(`(${all}) && status = error`), spans(all)];
  const durations = (all: string, of = 'duration'): Ratio => [spans(all, `sum_over_time(${of})`), spans(all)];
  const ratios: Partial<Record<Change['kind'], () => Ratio>> = {
    errors: () => failures(isRequest),
    failedCallsOut: () => failures(filter),
    rejected: () => [spans(isRejected), spans(isRequest)],
    exceptions: () => [spans(`event.exception.type = ${quote(name)}`), spans(isRequest)],
    repeated: () => [spans(`name = ${quote(name)}`), spans(`name = ${quote(parent)}`)],
    errorLines: () => [lines(` | ${isErrorLine}`), lines('')],
    duration: () => durations(isRequest),
    ownTime: () => durations(isRequest),
    slowCalls: () => durations(filter),
    transitOut: () => durations(filter),
    transit: () => durations(`parent.${serviceField} = ${quote(parent)}`, 'parent.duration'),
  };
  return ratios[kind]?.();
}

/** `periods` have steps before the change and during it. Empty if it isn't confined, or if some series are missing. */
export async function loadConfinements(
  source: Source,
  change: Change,
  periods: readonly Period[],
): Promise<Confinement[]> {
  const measures = new Measures(source, periods);
  const ratio = readRatio(measures, change);
  if (!ratio) return [];
  const [sums, weights] = await Promise.all(ratio);
  const totalsIn = (key: string, fromMs: number, toMs = Infinity): Totals => {
    const total = (points: Points = new Map()) =>
      [...points].reduce(
        (sum, [end, value]) => (end * 1000 > fromMs && end * 1000 <= toMs ? sum + (value || 0) : sum),
        0,
      );
    return { sum: total(sums.get(key)), weight: total(weights.get(key)) };
  };
  const cohorts = [...weights.keys()].map((key) => ({
    values: valuesOf(key),
    before: totalsIn(key, 0, change.fromMs),
    during: totalsIn(key, change.fromMs, change.toMs),
  }));
  return measures.message ? [] : confinementsOf(cohorts, changeKinds[change.kind].rule.scale);
}
