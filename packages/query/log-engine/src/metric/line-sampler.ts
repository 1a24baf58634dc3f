// Turns a line into a sample: its value, and the number of its series.
import { compileSampler, type Label, type Line, pipelineError, type Sampling, seriesLabels } from '@signaldb/logql';
import type { Labels } from '@signaldb/promql/vector';
import { SeriesTable } from '@signaldb/query-kit/series';

/** In place of a series, for a line that gives no sample. */
export const noSeries = -1;

/** The memory of a series and of each of its names and values, besides their characters. */
const seriesBytes = 300;
const stringBytes = 60;

interface SamplerOptions {
  /** The samples of further series are dropped. */
  readonly seriesMax: number;
  readonly reserve: (bytes: number) => void;
}

export class LineSampler {
  readonly series = new SeriesTable<Labels>();
  /** The value of the last sample. */
  value = 0;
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
    const known = this.series.find(key);
    if (known >= 0) return known;
    if (!by) return this.#addSeries(seriesLabels(this.#line, this.#grouping));
    const labels: string[] = [];
    for (const { name, value } of by) if (value !== undefined) labels.push(name, value);
    return this.#addSeries(labels);
  }

  /** The series with these labels, or `noSeries`. */
  seriesOf(labels: Labels): number {
    const [by, key] = [this.#by, this.#key];
    const valueNamed = (name: string) => labels.find((_, i) => i % 2 === 1 && labels[i - 1] === name);
    if (by) for (let i = 0; i < by.length; i++) key[i] = valueNamed(by[i]!.name);
    else key[0] = JSON.stringify(labels);
    const known = this.series.find(key);
    return known >= 0 ? known : this.#addSeries(labels);
  }

  /** Whether the samples of further series are dropped. */
  get isFull(): boolean {
    return this.series.labels.length >= this.#options.seriesMax;
  }

  #addSeries(labels: Labels): number {
    if (this.isFull) return noSeries;
    this.#options.reserve(labels.reduce((bytes, { length }) => bytes + stringBytes + 2 * length, seriesBytes));
    return this.series.add(this.#key, labels);
  }
}
