// Adds the samples that no cell serves to the windows of a walk. They come from the readers of `select`: from pages a day
// at a time, or from data files and heads in pieces whose series fit into memory.
import type { SeriesSource, Walk } from '@signaldb/promql';
import { QueryError } from '@signaldb/query-kit/errors';
import { hourMs } from '@signaldb/side-files/day-index';
import { contextMs } from '../merge/times.ts';
import type { MetricStore, Times } from '../select/point-groups.ts';
import { PackedSeries, type WantedRows } from './samples/packed-series.ts';
import { SeriesHasher } from './series-hasher.ts';

/** A piece should have about this many samples. More need batches that read the same pages again. */
const pieceSamples = 8_000_000;
const firstPieceHours = 6;
const growthMax = 4;

/** Reads the samples of one walk. */
export class SampleReader {
  readonly #store: MetricStore;
  readonly #select: SeriesSource['select'];
  readonly #walk: Walk;
  readonly #hasher = new SeriesHasher();
  #pieceHours = firstPieceHours;

  constructor(store: MetricStore, select: SeriesSource['select'], walk: Walk) {
    this.#store = { ...store, usedLabels: walk.usedLabels };
    this.#select = select;
    this.#walk = walk;
  }

  /** @param timesOf the times to add of the series with a hash. The rows may reach beyond them, for merging */
  async addPages(blocks: readonly WantedRows[], timesOf: (low: number, high: number) => Times): Promise<void> {
    const walk = this.#walk;
    // Hours in which siblings meet come from data files.
    const alone = blocks.map((block) => ({ ...block, rows: { ...block.rows, siblings: undefined } }));
    const packed = new PackedSeries(this.#store, walk, alone, (high) => walk.windows.has(high));
    for await (const [number, stored] of packed.read()) {
      const low = packed.numbers.firstOf(number);
      const high = packed.numbers.secondOf(number);
      const series = walk.windows.seriesOf(low, high, walk.groupOf(stored.labels));
      walk.windows.addSamples(series, stored, timesOf(low, high));
    }
  }

  /** Returns false if a series has histograms, deltas or `senders`. */
  async add(times: Times): Promise<boolean> {
    const { windows } = this.#walk;
    for (let { startMs } = times; startMs <= times.endMs;) {
      const { from, to } = windows.stepsWith(startMs, times.endMs);
      if (from >= to) break;
      startMs = Math.max(startMs, windows.endOf(from) - windows.rangeMs + 1);
      const endMs = Math.min(
        times.endMs,
        windows.endOf(to - 1),
        (Math.floor(startMs / hourMs) + this.#pieceHours) * hourMs - 1,
      );
      const hours = Math.floor(endMs / hourMs) - Math.floor(startMs / hourMs) + 1;
      try {
        const share = await this.#addPiece({ startMs, endMs }, startMs > times.startMs);
        if (share === undefined) return false;
        this.#pieceHours = Math.ceil(hours * Math.min(growthMax, 1 / share));
      } catch (error) {
        if (!(error instanceof PieceTooLarge)) throw error;
        if (hours === 1) throw error.cause;
        this.#pieceHours = Math.ceil(hours / growthMax);
        continue;
      }
      windows.advance(endMs);
      startMs = endMs + 1;
    }
    return true;
  }

  /** Returns its size as a share of the ideal one. */
  async #addPiece(times: Times, isContinued: boolean): Promise<number | undefined> {
    const { windows, matchers, seriesMax, signal, warn, groupOf, startsAfterMs } = this.#walk;
    // A replica or a sibling in the previous piece affects this one. Cells are used only where there is none.
    const startMs = Math.max(this.#walk.startMs, times.startMs - (isContinued ? contextMs : 0));
    let seriesCount = 0;
    let samples = 0;
    try {
      const selection = { matchers, startMs, endMs: times.endMs, seriesMax, signal, warn, startsAfterMs };
      for await (const batch of this.#select(selection))
        for (const stored of batch) {
          if (stored.histograms || stored.deltaStartsMs || stored.senders) return undefined;
          seriesCount++;
          samples += stored.values.length;
          this.#hasher.take(stored.labels);
          const series = windows.seriesOf(this.#hasher.low, this.#hasher.high, groupOf(stored.labels));
          if (series >= 0) windows.addSamples(series, stored, times);
        }
    } catch (cause) {
      throw seriesCount === 0 && cause instanceof QueryError && cause.limit ? new PieceTooLarge('', { cause }) : cause;
    }
    return Math.max(samples / pieceSamples, (2 * seriesCount) / seriesMax);
  }
}

/** The plan of a piece exceeds a limit. None of its samples was added. */
class PieceTooLarge extends Error {}
