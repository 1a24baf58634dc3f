import { viewOf } from '@signaldb/query-kit';
import type { Times } from '../select/head-request.ts';
import type { StreamSamples } from '../select/stream-samples.ts';
import { type Interval, mergeIntervals } from '../series-index/intervals.ts';
import { Bytes } from './bytes.ts';
import { type Generation, writeBase } from './generation.ts';
import { hourOf, isOneHour } from './hours.ts';
import type { OpenGeneration } from './open-generation.ts';
import type { SampleCopier } from './sample-copier.ts';
import { RunReader, RunWriter } from './sample-runs.ts';

const seriesPerPause = 4096;

/** The points of one hour of a committed generation, compressed by series. */
export class PackedGeneration implements Generation {
  minTimeMs = Infinity;
  maxTimeMs = -Infinity;
  readonly targets: ReadonlyMap<number, readonly Interval[]>;
  /** The run of a series is from `starts[id]` to `starts[id + 1]`. */
  readonly #starts: Uint32Array;
  readonly #baseMs: number;
  #view = viewOf(new Uint8Array(0));
  #reader = new RunReader(this.#view, 0);

  private constructor(open: OpenGeneration) {
    this.targets = new Map(Array.from(open.targets, ([id, intervals]) => [id, mergeIntervals(intervals)]));
    this.#starts = new Uint32Array(Math.min(open.idsEnd, open.series.idsEnd) + 1);
    this.#baseMs = open.maxTimeMs;
  }

  /** Packs the points of an hour. It yields when others may work. */
  static *of(open: OpenGeneration, hour: number): Generator<void, PackedGeneration> {
    const packed = new PackedGeneration(open);
    const starts = packed.#starts;
    const isWhole = isOneHour(open.minTimeMs, open.maxTimeMs);
    if (isWhole) [packed.minTimeMs, packed.maxTimeMs] = [open.minTimeMs, open.maxTimeMs];
    const writer = new RunWriter(new Bytes(isWhole ? 6 * open.rows + 64 : 4096));
    for (let first = 0; first < starts.length - 1; first += seriesPerPause) {
      packed.#pack(open, first, isWhole ? undefined : hour, writer);
      yield;
    }
    packed.#view = viewOf(writer.out.bytes.slice(0, writer.out.length));
    packed.#reader = new RunReader(packed.#view, 0);
    return packed;
  }

  #pack(open: OpenGeneration, first: number, hour: number | undefined, writer: RunWriter): void {
    const starts = this.#starts;
    for (let id = first, end = Math.min(first + seriesPerPause, starts.length - 1); id < end; id++) {
      const count = hour === undefined ? open.find(id) : this.#findInHour(open, id, hour);
      if (count > 0) open.writeFound(count, this.#baseMs, writer);
      starts[id + 1] = writer.out.length;
    }
  }

  #findInHour(open: OpenGeneration, id: number, hour: number): number {
    let count = 0;
    for (let i = 0, all = open.find(id); i < all; i++) {
      const timeMs = open.timeMsAt(open.found[i]!);
      if (hourOf(timeMs) !== hour) continue;
      open.found[count++] = open.found[i]!;
      this.minTimeMs = Math.min(this.minTimeMs, timeMs);
      this.maxTimeMs = Math.max(this.maxTimeMs, timeMs);
    }
    return count;
  }

  get bytes(): number {
    return this.#starts.byteLength + this.#view.byteLength + 128 * this.targets.size + 1024;
  }

  /** All ids of its series are below this. */
  get idsEnd(): number {
    return this.#starts.length - 1;
  }

  has(id: number): boolean {
    return id + 1 < this.#starts.length && this.#starts[id + 1] !== this.#starts[id];
  }

  write(id: number, writer: RunWriter): number {
    if (!this.has(id)) return 0;
    const start = this.#starts[id]!;
    writeBase(writer, this.#baseMs);
    writer.out.add(this.#view, start, this.#starts[id + 1]!);
    return this.samplesMaxOf(id);
  }

  samplesMaxOf(id: number): number {
    return this.has(id) ? this.#readerOf(id).begin(this.#baseMs) : 0;
  }

  lastTimeOf(id: number, { startMs, endMs }: Times): number {
    if (!this.has(id)) return -Infinity;
    const reader = this.#readerOf(id);
    let lastMs = -Infinity;
    for (let left = reader.begin(this.#baseMs); left > 0; left--) {
      reader.next();
      if (reader.timeMs > lastMs && reader.timeMs <= endMs) lastMs = reader.timeMs;
    }
    return lastMs >= startMs ? lastMs : -Infinity;
  }

  copy(id: number, stream: StreamSamples, copier: SampleCopier): void {
    if (this.has(id)) copier.copyRun(stream, this.#readerOf(id), this.#baseMs);
  }

  #readerOf(id: number): RunReader {
    this.#reader.at = this.#starts[id]!;
    return this.#reader;
  }
}
