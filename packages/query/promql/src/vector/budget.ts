import { QueryError } from '@signaldb/query-kit/errors';
import { SamplesBuilder } from '@signaldb/query-kit/series';

/** The work between two pauses. Work is counted in float samples. */
export const workPerPause = 1_000_000;
/** A histogram takes about as long as this many floats. */
export const workPerHistogram = 32;
/** The same for finding or setting one label of a series. */
export const workPerLabel = 20;
/** The same for the labels and arrays of a series. */
const workPerSeries = 100;

/** What processing some samples of a series counts for. */
export const workOf = ({ histograms }: { readonly histograms: unknown }, samples: number): number =>
  workPerSeries + samples * (histograms ? workPerHistogram : 1);

/** A computed label is copied into keys and results, so this many of its characters take the memory of a sample. */
const labelCharsPerSample = 4;
/** Any query may compute this many. */
const labelCharsMin = 1 << 20;
/** What a name or a value takes besides its characters. */
const charsPerString = 4;

function charsOf(labels: readonly string[]): number {
  let chars = 0;
  for (const text of labels) chars += charsPerString + text.length;
  return chars;
}

/** What a budget had counted at some moment. */
export interface BudgetMark {
  readonly used: number;
  readonly peak: number;
  readonly labelChars: number;
}

/** The memory of one query, and its share of the event loop. */
export class Budget {
  /** The samples in memory, as `sizeOf` counts them. */
  used = 0;
  /** Operators run one after the other, so they share it. */
  readonly builder = new SamplesBuilder();
  readonly #samplesMax: number;
  readonly #pause: (() => Promise<void>) | undefined;
  readonly #labelCharsMax: number;
  #work = 0;
  /** The most samples that were in memory. */
  #peak = 0;
  #labelChars = 0;

  constructor(samplesMax: number, pause?: () => Promise<void>) {
    this.#samplesMax = samplesMax;
    this.#labelCharsMax = Math.max(labelCharsMin, labelCharsPerSample * samplesMax);
    this.#pause = pause;
  }

  /** The greatest share of its limit that the samples or the computed labels have used. */
  get peakShare(): number {
    return Math.max(this.#peak / this.#samplesMax, this.#labelChars / this.#labelCharsMax);
  }

  mark(): BudgetMark {
    return { used: this.used, peak: this.#peak, labelChars: this.#labelChars };
  }

  /** Forgets what was computed since a mark. Its peak stays, unless it has failed. */
  resetTo({ used, peak, labelChars }: BudgetMark, hasFailed: boolean): void {
    this.#peak = hasFailed ? peak : this.peakShare * this.#samplesMax;
    this.used = used;
    this.#labelChars = labelChars;
    this.builder.length = 0;
  }

  /** @throws QueryError if the samples exceed the limit */
  reserve(samples: number): void {
    this.used += samples;
    if (this.used > this.#peak) this.#peak = this.used;
    if (this.used <= this.#samplesMax) return;
    throw new QueryError(
      'LIMIT',
      `the query needs more than ${this.#samplesMax} samples in memory; select fewer series, a shorter time or a longer step`,
      'samplesMax',
    );
  }

  /**
   * Counts what labels have gained until the query ends, and returns the new ones.
   * @throws QueryError if they exceed the limit
   */
  reserveLabels<Strings extends readonly string[]>(before: readonly string[], after: Strings): Strings {
    this.reserveLabelChars(Math.max(0, charsOf(after) - charsOf(before)));
    return after;
  }

  /** @throws QueryError if the computed labels exceed the limit */
  reserveLabelChars(chars: number): void {
    this.#labelChars += chars;
    const charsMax = this.#labelCharsMax;
    if (this.#labelChars <= charsMax) return;
    throw new QueryError(
      'LIMIT',
      `the query's computed labels have more than ${charsMax} characters; select fewer series, or shorten the labels`,
      'samplesMax',
    );
  }

  /** Returns whether the caller should now await `pause`. */
  recordWork(samples: number): boolean {
    this.#work += samples;
    return this.#work >= workPerPause;
  }

  /** Lets other work run. */
  async pause(): Promise<void> {
    this.#work = 0;
    await this.#pause?.();
  }
}
