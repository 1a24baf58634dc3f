// Turns a line into a sample: its value, and the number of its series.
import { compileSampler, type Label, type Line, pipelineError, type Sampling, seriesLabels } from '@signaldb/logql';
import type { Labels } from '@signaldb/promql/vector';
import { SeriesTable } from '@signaldb/query-kit/series';

/** In place of a series, for a line that gives no sample. */
export const noSeries = -1;

/** The memory of a series and of each of its names and values, besides their characters. */
const seriesBytes = 300;
const stringBytes = 60;
const absentBytes = 8;

interface SamplerOptions {
  /** The samples of further series are dropped. */
  readonly seriesMax: number;
  readonly reserve: (bytes: number) => void;
}

export class LineSampler {
  /** The value of the last sample. */
  value = 0;
  readonly #series = new SeriesTable<Labels | undefined>();
  /** For `by`, the keys of all series, one after the other. Labels are made of them when they are asked for. */
  readonly #keys: (string | undefined)[] = [];
  readonly #line: Line;
  readonly #sample: () => number | undefined;
  readonly #grouping: Sampling['grouping'];
  readonly #options: SamplerOptions;
  /** The labels that identify a series, sorted. Undefined for `without`. */
  readonly #by: readonly Label[] | undefined;
  /** The label of `unwrap`. */
  readonly #unwrapped: Label | undefined;
  readonly #key: (string | undefined)[] = [];

  constructor(line: Line, sampling: Sampling, options: SamplerOptions) {
    const { grouping } = sampling;
    this.#line = line;
    this.#sample = compileSampler(line, sampling);
    this.#grouping = grouping;
    this.#options = options;
    this.#by = grouping.without ? undefined : [...new Set(grouping.names)].sort().map((name) => line.pin(name));
    this.#unwrapped = typeof sampling.value === 'object' ? line.pin(sampling.value.name) : undefined;
  }

  /** Whether the value of the last sample came from the line, and not from a stored label. */
  get isValueOfLine(): boolean {
    return this.#unwrapped?.isExtracted ?? true;
  }

  /**
   * Runs the pipeline on the current line. Returns the series of its sample, or `noSeries`, and sets `value`.
   * @throws QueryError if the line ends with an error
   */
  sample(): number {
    const value = this.#sample();
    if (value === undefined) return noSeries;
    if (this.#line.isFaulty) throw pipelineError(this.#line);
    this.value = value;
    const [by, key] = [this.#by, this.#key];
    if (by) for (let i = 0; i < by.length; i++) key[i] = by[i]!.value;
    else key[0] = JSON.stringify(seriesLabels(this.#line, this.#grouping));
    return this.#seriesOfKey();
  }

  /** The series with these labels, or `noSeries`. */
  seriesOf(labels: Labels): number {
    const [by, key] = [this.#by, this.#key];
    const valueNamed = (name: string) => labels.find((_, i) => i % 2 === 1 && labels[i - 1] === name);
    if (by) for (let i = 0; i < by.length; i++) key[i] = valueNamed(by[i]!.name);
    else key[0] = JSON.stringify(labels);
    return this.#seriesOfKey();
  }

  /** The number of series. */
  get count(): number {
    return this.#series.labels.length;
  }

  /** Whether the samples of further series are dropped. */
  get isFull(): boolean {
    return this.count >= this.#options.seriesMax;
  }

  labelsOf(series: number): Labels {
    const by = this.#by;
    if (!by) return this.#series.labels[series]!;
    const labels: string[] = [];
    for (let i = 0; i < by.length; i++) {
      const value = this.#keys[series * by.length + i];
      if (value !== undefined) labels.push(by[i]!.name, value);
    }
    return labels;
  }

  #seriesOfKey(): number {
    const key = this.#key;
    const known = this.#series.find(key);
    if (known >= 0) return known;
    if (this.isFull) return noSeries;
    const labels: Labels | undefined = this.#by ? undefined : JSON.parse(key[0]!);
    let bytes = seriesBytes;
    if (labels) for (const text of labels) bytes += stringBytes + 2 * text.length;
    else
      for (const value of key) {
        this.#keys.push(value);
        bytes += value === undefined ? absentBytes : 2 * (stringBytes + value.length);
      }
    this.#options.reserve(bytes);
    return this.#series.add(key, labels);
  }
}
