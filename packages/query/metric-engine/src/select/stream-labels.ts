// The labels of a stream come from two sorted sets, the resource's and the point's. The point's label takes precedence,
// except for `job` and `instance`.
import { type GroupIndex, noLabel } from '../series-index/group-index.ts';
import type { MetricStore } from './point-groups.ts';

/** The settings that decide which labels a series has. */
export type LabelRules = Pick<MetricStore, 'resourceLabels'>;

const isIdentifying = (name: string): boolean => name === 'job' || name === 'instance';

/** Whether a resource's label is a label of its series. */
const isPromoted = ({ resourceLabels }: LabelRules, name: string): boolean =>
  resourceLabels === undefined || resourceLabels.has(name) || isIdentifying(name);

/** The labels of a stream except `omitted`, as their numbers in the index, sorted by name. */
export function labelsOf(rules: LabelRules, index: GroupIndex, stream: number, omitted: string | undefined): number[] {
  const { setStarts, nameRanks } = index;
  const { resources, attributes, labelNames, setLabels } = index.data;
  const resourceEnd = setStarts[resources[stream]! + 1]!;
  const pointEnd = setStarts[attributes[stream]! + 1]!;
  const pastLastRank = nameRanks.length;
  const labels: number[] = [];
  let inResource = setStarts[resources[stream]!]!;
  let inPoint = setStarts[attributes[stream]!]!;
  while (inResource < resourceEnd || inPoint < pointEnd) {
    const resourceRank = inResource < resourceEnd ? nameRanks[labelNames[setLabels[inResource]!]!]! : pastLastRank;
    const pointRank = inPoint < pointEnd ? nameRanks[labelNames[setLabels[inPoint]!]!]! : pastLastRank;
    const ofResource = resourceRank <= pointRank ? setLabels[inResource++]! : noLabel;
    const ofPoint = pointRank <= resourceRank ? setLabels[inPoint++]! : noLabel;
    const name = index.nameOf(ofPoint === noLabel ? ofResource : ofPoint);
    if (name === omitted) continue;
    if (ofResource !== noLabel && isIdentifying(name)) labels.push(ofResource);
    else if (ofPoint !== noLabel) labels.push(ofPoint);
    else if (isPromoted(rules, name)) labels.push(ofResource);
  }
  return labels;
}

const notLookedUp = -2;

/** Finds the label with one name in the streams of an index. Each set is searched once. */
export class LabelLookup {
  readonly #index: GroupIndex;
  readonly #name: number;
  readonly #preferredSets: ArrayLike<number>;
  readonly #fallbackSets: ArrayLike<number> | undefined;
  readonly #labelOfSet: Int32Array;

  constructor(rules: LabelRules, index: GroupIndex, name: string) {
    const { names, resources, attributes, setSizes } = index.data;
    this.#index = index;
    this.#name = names.indexOf(name);
    this.#preferredSets = isIdentifying(name) ? resources : attributes;
    if (isPromoted(rules, name)) this.#fallbackSets = isIdentifying(name) ? attributes : resources;
    this.#labelOfSet = new Int32Array(setSizes.length).fill(notLookedUp);
  }

  /** The number of the stream's label, or `noLabel`. */
  labelOf(stream: number): number {
    const label = this.#labelIn(this.#preferredSets[stream]!);
    return label === noLabel && this.#fallbackSets ? this.#labelIn(this.#fallbackSets[stream]!) : label;
  }

  #labelIn(set: number): number {
    if (this.#labelOfSet[set] === notLookedUp) this.#labelOfSet[set] = this.#index.labelIn(set, this.#name);
    return this.#labelOfSet[set]!;
  }
}
