// The metrics of a selector's series in a head, and the names of their labels or the values of one.
import { boundLabels } from '../rows/metric.ts';
import type { HeadRequest } from '../select/head-request.ts';
import type { HeadAnswer } from '../select/point-groups.ts';
import { isPromoted } from '../select/stream-labels.ts';
import { noLabel } from '../series-index/group-index.ts';
import type { LabelIndex } from './label-index.ts';
import type { MatchingSeries } from './matching-series.ts';

const seriesPerPause = 8192;

/** If more of the series are candidates, a list looks for one series of each entry, instead of at all of them. */
const listedShareMax = 1 / 4;

/** Collects one list. */
export class HeadList {
  readonly #labels: LabelIndex;
  readonly #request: HeadRequest;
  readonly #matching: MatchingSeries;
  readonly #hasPoints: (id: number) => boolean;
  /** The name whose values are listed, or -1. */
  readonly #name: number;
  readonly #isPromoted: boolean;
  readonly #needsMetrics: boolean;
  /** 1 for the metrics, and for the names or labels, that the list has. */
  readonly #hasMetric: Uint8Array;
  readonly #hasEntry: Uint8Array;
  /** 1 for the sets that have no further names. */
  readonly #isExhausted: Uint8Array;
  readonly #metrics: number[] = [];
  readonly #entries: number[] = [];
  #tries = 0;

  constructor(labels: LabelIndex, request: HeadRequest, matching: MatchingSeries, hasPoints: (id: number) => boolean) {
    const { wanted, label = '' } = request;
    this.#labels = labels;
    this.#request = request;
    this.#matching = matching;
    this.#hasPoints = hasPoints;
    this.#name = wanted === 'values' ? labels.nameNumber(label) : -1;
    this.#isPromoted = isPromoted(request, label);
    this.#needsMetrics = wanted !== 'values' || label === '__name__' || Object.values(boundLabels).includes(label);
    this.#hasMetric = new Uint8Array(labels.metrics.length);
    this.#hasEntry = new Uint8Array(this.#name < 0 ? labels.names.length : labels.values.length);
    this.#isExhausted = new Uint8Array(wanted === 'names' ? labels.setCount : 0);
  }

  /** It yields when others may work. */
  *collect(): Generator<undefined, Pick<HeadAnswer, 'metrics' | 'entries'>> {
    const { size, metrics, names, values } = this.#labels;
    const ids = yield* this.#matching.candidates(listedShareMax * size);
    if (ids === undefined) yield* this.#searchByEntry();
    for (let first = 0; ids && first < ids.length; first += seriesPerPause) {
      if (first > 0) yield;
      for (const id of ids.subarray(first, first + seriesPerPause)) this.#offer(id);
    }
    return {
      metrics: this.#metrics.map((metric) => metrics[metric]!),
      entries: this.#entries.map((entry) => (this.#name < 0 ? names : values)[entry]!),
    };
  }

  /** For each metric, name or value that the list lacks, offers its series until the list has it. */
  *#searchByEntry(): Generator<undefined, void> {
    const labels = this.#labels;
    const until = (has: Uint8Array, entry: number) => (id: number) => {
      this.#offer(id);
      return has[entry] === 1;
    };
    for (let metric = 0; this.#needsMetrics && metric < this.#hasMetric.length; metric++) {
      if (this.#matching.hasMetric(metric)) labels.someOfMetric(metric, until(this.#hasMetric, metric));
      if (this.#isPauseDue()) yield;
    }
    const listsNames = this.#request.wanted === 'names';
    for (const name of listsNames ? [...this.#hasEntry.keys()] : [this.#name])
      for (const label of labels.labelsOf(name).values()) {
        const entry = listsNames ? name : label;
        if (this.#hasEntry[entry] === 0) labels.someOfLabel(label, until(this.#hasEntry, entry));
        else if (listsNames) break;
        if (this.#isPauseDue()) yield;
      }
  }

  #isPauseDue(): boolean {
    if (this.#tries < seriesPerPause) return false;
    this.#tries = 0;
    return true;
  }

  /** Takes what a series adds, if it matches. The cheapest tests come first. */
  #offer(id: number): void {
    const { metricOf, resourceOf, attributesOf, metrics } = this.#labels;
    const metric = metricOf[id]!;
    const isExhausted = this.#isExhausted;
    this.#tries++;
    const addsMetric = this.#needsMetrics && this.#hasMetric[metric] === 0;
    const addsNames = isExhausted[attributesOf[id]!] === 0 || isExhausted[resourceOf[id]!] === 0;
    const label = this.#labels.labelOf(id, this.#name, this.#isPromoted);
    const addsValue = label !== noLabel && this.#hasEntry[label] === 0;
    if (!(addsMetric || addsNames || addsValue) || !this.#matching.matches(id)) return;
    const bound = boundLabels[metrics[metric]!.kind];
    const names = addsNames ? this.#newNames(id, bound) : undefined;
    if (!(addsMetric || names || addsValue) || !this.#hasPoints(id)) return;
    if (addsMetric) this.#add(this.#hasMetric, this.#metrics, metric);
    if (addsValue && bound !== this.#request.label) this.#add(this.#hasEntry, this.#entries, label);
    for (const name of names ?? []) this.#add(this.#hasEntry, this.#entries, name);
  }

  #add(has: Uint8Array, list: number[], entry: number): void {
    if (has[entry] === 0) list.push(entry);
    has[entry] = 1;
  }

  /** The names that a series shows and the list lacks, if there are any. */
  #newNames(id: number, bound: string | undefined): number[] | undefined {
    const labels = this.#labels;
    const { setLabels, labelNames } = labels;
    let found: number[] | undefined;
    for (let side = 0; side < 2; side++) {
      const set = (side === 0 ? labels.attributesOf : labels.resourceOf)[id]!;
      if (this.#isExhausted[set] !== 0) continue;
      this.#isExhausted[set] = 1;
      for (let at = labels.startOf(set), end = labels.startOf(set + 1); at < end; at++) {
        const name = labelNames[setLabels[at]!]!;
        if (this.#hasEntry[name] !== 0) continue;
        this.#isExhausted[set] = 0;
        const text = labels.names[name]!;
        if (text !== bound && (side === 0 || isPromoted(this.#request, text))) found = [...(found ?? []), name];
      }
    }
    return found;
  }
}
