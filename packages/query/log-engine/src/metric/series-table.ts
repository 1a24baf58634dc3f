import { type Label, type Line, type Sampling, seriesLabels } from '@signaldb/logql';
import type { Labels } from '@signaldb/promql/vector';

/** A map for each label of the grouping. The last one gives the number of a series. */
type Tree = Map<string | undefined, Tree | number>;

/** The memory of a series and of each of its labels, besides their texts. */
const seriesBytes = 300;
const labelBytes = 120;

interface SeriesOptions {
  readonly grouping: Sampling['grouping'];
  /** Further series are ignored. */
  readonly countMax: number;
  /** Called for each new series, with its memory. */
  readonly onNew: (bytes: number) => void;
}

/** Numbers the series of samples. */
export class SeriesTable {
  readonly labels: Labels[] = [];
  readonly #line: Line;
  readonly #options: SeriesOptions;
  /** For `by`, the labels that identify a series. */
  readonly #by: readonly Label[] | undefined;
  readonly #tree: Tree = new Map();

  constructor(line: Line, options: SeriesOptions) {
    this.#line = line;
    this.#options = options;
    this.#by = options.grouping.without ? undefined : options.grouping.names.map((name) => line.pin(name));
  }

  /** The series of the current line, or -1 if it is ignored. */
  current(): number {
    const by = this.#by;
    const isFull = this.labels.length >= this.#options.countMax;
    let tree = this.#tree;
    for (let i = 0; by && i < by.length - 1; i++) {
      const value = by[i]!.value;
      let inner = tree.get(value) as Tree | undefined;
      if (!inner) {
        if (isFull) return -1;
        inner = new Map();
        tree.set(value, inner);
      }
      tree = inner;
    }
    const key = by ? by[by.length - 1]?.value : JSON.stringify(seriesLabels(this.#line, this.#options.grouping));
    const known = tree.get(key) as number | undefined;
    if (known !== undefined || isFull) return known ?? -1;
    const labels = seriesLabels(this.#line, this.#options.grouping);
    this.#options.onNew(labels.reduce((bytes, text) => bytes + labelBytes / 2 + 2 * text.length, seriesBytes));
    tree.set(key, this.labels.length);
    return this.labels.push(labels) - 1;
  }
}
