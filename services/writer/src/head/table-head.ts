// The metrics of one table that a writer has in memory: its series, and generations of their points.
import { recordBatchOf } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Generation, OpenGeneration, type PackedGeneration, SeriesTable } from '@signaldb/metric-engine/head';
import { inSlices } from '@signaldb/runtime/scheduler';
import { pointColumns, type SignalTable, seriesColumn } from '@signaldb/tables';
import { Field, Int32, makeData, type RecordBatch, Schema } from 'apache-arrow';

/** The ids for the numbers that one stream uses. */
interface Numbering {
  readonly id: number;
  /** By number, the id plus 1. */
  ids: Int32Array;
  usedMs: number;
}

/** An acceptor defines a number again if it hasn't used it for 20 minutes. */
const numberingIdleMsMax = 30 * 60_000;
/** A new numbering has the live series after this time. */
const renumberingMs = 60_000;
/** The table of series is copied when this share of it is unused. */
const unusedShareMin = 1 / 4;

const seriesField = new Field(seriesColumn, new Int32(), false);

const numbersOf = (batch: RecordBatch): Int32Array => {
  const numbers = batch.getChild(seriesColumn)?.data[0]?.values;
  if (numbers instanceof Int32Array) return numbers.subarray(0, batch.numRows);
  throw new GrpcError(Status.INVALID_ARGUMENT, `log stream: series and points need the column ${seriesColumn}`);
};

/** The series of a table, and everything that refers to them. */
export class TableHead {
  readonly tenant: string;
  readonly series: SeriesTable;
  /** The generations whose series must be kept. */
  readonly generations = new Set<OpenGeneration | PackedGeneration>();
  /** When rows last arrived, by `performance.now()`. */
  usedMs = 0;
  readonly #pointColumns: readonly string[];
  /** By the signal that aborts when their stream ends. */
  readonly #numberings = new Map<AbortSignal, Numbering>();
  #renumberedMs = 0;
  #isSweeping = false;

  constructor(tenant: string, table: SignalTable) {
    this.tenant = tenant;
    this.series = new SeriesTable(table);
    this.#pointColumns = pointColumns(table);
  }

  get name(): string {
    return this.series.table.name;
  }

  get isUnused(): boolean {
    return this.generations.size === 0 && this.#numberings.size === 0;
  }

  /** The memory of the series. */
  get bytes(): number {
    return [...this.#numberings.values()].reduce((sum, { ids }) => sum + ids.byteLength, this.series.bytes);
  }

  /** Whether most series are only kept for generations, because no stream will send further points of them. */
  hasMostlyEnded(nowMs: number): boolean {
    let numbered = 0;
    for (const { ids } of this.#numberings.values()) for (let i = 0; i < ids.length; i++) if (ids[i] !== 0) numbered++;
    return nowMs - this.#renumberedMs > renumberingMs && numbered < this.series.size / 3;
  }

  /** Forgets the numbering of a stream, unless it is still used. */
  keepNumbering(stream: AbortSignal, isUsed: (id: number) => boolean): void {
    const numbering = this.#numberings.get(stream);
    if (!numbering || isUsed(numbering.id)) return;
    this.#numberings.delete(stream);
    this.#renumberedMs = performance.now();
  }

  /** Learns the series behind the numbers that a stream will use. */
  async define(stream: AbortSignal, numberingId: number, definitions: RecordBatch): Promise<void> {
    const numbers = numbersOf(definitions);
    if (this.#numberings.get(stream)?.id !== numberingId) {
      this.#numberings.set(stream, { id: numberingId, ids: new Int32Array(0), usedMs: 0 });
      this.#renumberedMs = performance.now();
    }
    const numbering = this.#numberings.get(stream)!;
    numbering.usedMs = performance.now();
    const ids = await this.series.define(definitions);
    const end = numbers.reduce((greatest, number) => Math.max(greatest, number + 1), 0);
    if (end > numbering.ids.length) {
      const grown = new Int32Array(end + (end >> 1));
      grown.set(numbering.ids);
      numbering.ids = grown;
    }
    for (let row = 0; row < ids.length; row++) numbering.ids[numbers[row]!] = ids[row]! + 1;
  }

  /**
   * Replaces the numbers of a stream's points by ids.
   * @throws GrpcError ABORTED if one is unknown. The next stream defines all again
   */
  pointsOf(stream: AbortSignal, numberingId: number, points: RecordBatch): RecordBatch {
    const numbering = this.#numberings.get(stream);
    const known = numbering?.id === numberingId ? numbering.ids : new Int32Array(0);
    const numbers = numbersOf(points);
    const ids = new Int32Array(numbers.length);
    for (let row = 0; row < ids.length; row++) {
      const id = known[numbers[row]!] ?? 0;
      if (id === 0) throw new GrpcError(Status.ABORTED, `a point of ${this.name} has a series that isn't defined`);
      ids[row] = id - 1;
    }
    if (numbering) numbering.usedMs = performance.now();
    return this.#withIds(points, ids);
  }

  #withIds({ schema, data, numRows }: RecordBatch, ids: Int32Array): RecordBatch {
    const kept = [...schema.fields.keys()].filter((i) => this.#pointColumns.includes(schema.fields[i]!.name));
    const column = makeData({ type: seriesField.type as Int32, length: numRows, nullCount: 0, data: ids });
    const fields = [seriesField, ...kept.map((i) => schema.fields[i]!)];
    return recordBatchOf(new Schema(fields), [column, ...kept.map((i) => data.children[i]!)], numRows);
  }

  /** A generation of some points. Its series are kept until it is deleted from `generations`. */
  open(batches: readonly RecordBatch[] = []): OpenGeneration {
    const generation = new OpenGeneration(this.series);
    this.generations.add(generation);
    for (const batch of batches) generation.append(batch);
    return generation;
  }

  /** Removes the series that nothing refers to, if they are many or `removesAll` is set. */
  async sweep(removesAll = false): Promise<void> {
    const idleSinceMs = performance.now() - numberingIdleMsMax;
    for (const [stream, { usedMs }] of this.#numberings)
      if (stream.aborted || usedMs < idleSinceMs) this.#numberings.delete(stream);
    if (this.#isSweeping) return;
    const { series } = this;
    const isUsed = new Uint8Array(series.idsEnd);
    for (const { ids } of this.#numberings.values())
      for (let number = 0; number < ids.length; number++) if (ids[number] !== 0) isUsed[ids[number]! - 1] = 1;
    for (const generation of this.generations) markSeries(generation, isUsed);
    let [used, unused] = [0, 0];
    for (let id = 0; id < isUsed.length; id++) {
      if (isUsed[id] === 1) used++;
      else if (series.definitions.has(id)) unused++;
    }
    if (unused === 0 || (!removesAll && unused < unusedShareMin * (used + unused))) return;
    this.#isSweeping = true;
    await inSlices(series.retain(isUsed)).finally(() => {
      this.#isSweeping = false;
    });
  }
}

function markSeries(generation: Pick<Generation, 'has'>, isUsed: Uint8Array): void {
  for (let id = 0; id < isUsed.length; id++) if (isUsed[id] === 0 && generation.has(id)) isUsed[id] = 1;
}
