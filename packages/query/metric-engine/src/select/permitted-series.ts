// Applies an account's policy to the series of an index or a head. It tests stored labels, so the settings that hide
// resource attributes or merge replicas have no effect on it.
import { type LabelTest, metricNameLabel, ownerLabel, type Policy } from '@signaldb/query-kit/policy';
import type { Metric } from '../rows/metric.ts';
import { type GroupIndex, noLabel } from '../series-index/group-index.ts';

/** What the index of a row group and that of a head have in common. */
interface LabelSets {
  readonly values: readonly string[];
  /** -1 if no set has the name. */
  nameNumber(name: string): number;
  labelIn(set: number, name: number): number;
}

/** Tests a series by the numbers of its two sets of labels. */
export type SeriesTest = (point: number, resource: number) => boolean;

/** The selectors that can permit series of any of these metrics, without their tests of the name. */
export const selectorsFor = ({ selectors, owners }: Policy, metrics: readonly Pick<Metric, 'name'>[]): LabelTest[][] =>
  [...selectors, ...owners.map((test) => [test])]
    .filter((tests) =>
      metrics.some((metric) => tests.every(({ name, matches }) => name !== metricNameLabel || matches(metric.name))),
    )
    .map((tests) => tests.filter(({ name }) => name !== metricNameLabel));

function seriesTest(sets: LabelSets, { pointKeys, resourceKeys, matches }: LabelTest, isTarget: boolean): SeriesTest {
  const numbersOf = (keys: readonly string[]) => keys.map((key) => sets.nameNumber(key)).filter((name) => name >= 0);
  // `target_info` has the attributes of its resource as its own.
  const [ofPoint, ofResource] = [numbersOf(isTarget ? resourceKeys : pointKeys), numbersOf(resourceKeys)];
  const results = new Map<number, boolean>([[noLabel, false]]);
  return (point, resource) => {
    let label = noLabel;
    for (let i = 0; i < ofPoint.length && label === noLabel; i++) label = sets.labelIn(point, ofPoint[i]!);
    for (let i = 0; i < ofResource.length && label === noLabel; i++) label = sets.labelIn(resource, ofResource[i]!);
    return results.get(label) ?? results.set(label, matches(sets.values[label]!)).get(label)!;
  };
}

/** The test for the series of one metric. */
export function permittedSeries(policy: Policy, sets: LabelSets, metric: Pick<Metric, 'name' | 'kind'>): SeriesTest {
  const byLabels = anySelector({ ...policy, owners: [] }, sets, metric);
  const owner = sets.nameNumber(ownerLabel);
  if (owner < 0) return byLabels;
  const byOwner = anySelector({ ...policy, selectors: [] }, sets, metric);
  return (point, resource) => (sets.labelIn(point, owner) === noLabel ? byLabels : byOwner)(point, resource);
}

function anySelector(policy: Policy, sets: LabelSets, metric: Pick<Metric, 'name' | 'kind'>): SeriesTest {
  const selectors = selectorsFor(policy, [metric]).map((tests) =>
    tests.map((test) => seriesTest(sets, test, metric.kind === 'target')),
  );
  if (selectors.length === 1 && selectors[0]!.length === 1) return selectors[0]![0]!;
  return (point, resource) => selectors.some((tests) => tests.every((passes) => passes(point, resource)));
}

/** The label sets of a row group. */
export const labelSetsOf = (index: GroupIndex): LabelSets => ({
  values: index.data.values,
  nameNumber: (name) => index.data.names.indexOf(name),
  labelIn: (set, name) => index.labelIn(set, name),
});

/** The metrics of a row group that have a permitted series. */
export function permittedMetrics(policy: Policy, index: GroupIndex): Metric[] {
  const { metricStarts, attributes, resources } = index.data;
  return index.summary.metrics.filter((metric, i) => {
    const isPermitted = permittedSeries(policy, labelSetsOf(index), metric);
    for (let stream = metricStarts[i]!; stream < metricStarts[i + 1]!; stream++)
      if (isPermitted(attributes[stream]!, resources[stream]!)) return true;
    return false;
  });
}
