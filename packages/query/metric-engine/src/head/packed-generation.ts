import { viewOf } from '@signaldb/query-kit';
import { mergeSpans, type Span } from '../series-index/spans.ts';
import { Bytes } from './bytes.ts';
import { type Generation, writeBase } from './generation.ts';
import { hourOf, isOneHour } from './hours.ts';
import type { OpenGeneration } from './open-generation.ts';
import type { SampleBuffer } from './sample-buffer.ts';
import { RunReader, RunWriter } from './sample-runs.ts';

const seriesPerPause = 4096;

/** The points of one hour of a committed generation, compressed by series. */
export class PackedGeneration implements Generation {
  minTimeMs = Infinity;
  maxTimeMs = -Infinity;
  readonly targets: ReadonlyMap<number, readonly Span[]>;
  /** The run of a series is from `starts[id]` to `starts[id + 1]`. */
  readonly #starts: Uint32Array;
  readonly #baseMs: number;
  #view = viewOf(new Uint8Array(0));
  #reader = new RunReader(this.#view, 0);

  private constructor(open: OpenGeneration) {
    this.targets = new Map(Array.from(open.targets, ([id, spans]) => [id, mergeSpans(spans)]));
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
    this.#reader.at = start;
    return this.#reader.begin(0);
  }

  readLast(id: number, samples: SampleBuffer): void {
    this.read(id, samples);
  }

  read(id: number, samples: SampleBuffer): void {
    if (!this.has(id)) return;
    const reader = this.#reader;
    reader.at = this.#starts[id]!;
    const count = reader.begin(this.#baseMs);
    samples.reserve(count);
    for (let i = 0; i < count; i++) {
      reader.next();
      samples.add(reader.timeMs, reader.value, reader.hasValue);
    }
  }
}
