import { HashIndex } from '@signaldb/hash';
import { type Cells, cellsOf, type ResourceItems, spansByOrigin } from '@signaldb/otlp-rows';
import { countUpTo } from '@signaldb/query-kit';
import type { RecordBatch } from 'apache-arrow';

/** The spans of a trace in protobuf, by resource and scope. */
export type EncodedTrace = readonly ResourceItems[];

/** The rows of a trace. Its spans are numbered from 0 through all batches. */
export interface TraceSpans {
  readonly batches: readonly RecordBatch[];
  /** The spans that are shown, in ascending order. */
  readonly shown: Uint32Array;
}

export const countOf = (batches: readonly RecordBatch[]): number =>
  batches.reduce((sum, { numRows }) => sum + numRows, 0);

/** Encodes the shown spans, in steps. The result's `places` are positions in `shown`. */
export function encodeTrace({ batches, shown }: TraceSpans): Generator<void, EncodedTrace> {
  let end = 0;
  const selected = batches.map((batch) => {
    const first = end;
    end += batch.numRows;
    const own = shown.subarray(countUpTo(shown, first - 1), countUpTo(shown, end - 1));
    return { batch, rows: own.map((span) => span - first) };
  });
  return spansByOrigin(selected.filter(({ rows }) => rows.length > 0));
}

const seed = crypto.getRandomValues(new Int32Array(1))[0]!;

/** Numbers span ids without making strings of them. Equal ids get equal numbers, from 1. An absent or empty id has 0. */
export class IdNumbers {
  readonly #batches: readonly RecordBatch[];
  readonly #index: HashIndex;
  /** By entry: a cell with its id. */
  readonly #columns: Cells[] = [];
  readonly #rows: number[] = [];

  constructor(batches: readonly RecordBatch[]) {
    this.#batches = batches;
    this.#index = new HashIndex(countOf(batches));
  }

  /** All numbers so far are less than this. */
  get end(): number {
    return this.#index.size + 1;
  }

  /** The number of each span's id in a column. */
  *of(column: 'span_id' | 'parent_span_id'): Generator<void, Uint32Array> {
    const numbers = new Uint32Array(countOf(this.#batches));
    let first = 0;
    for (const batch of this.#batches) {
      const cells = cellsOf(batch, column);
      for (let row = 0; cells && row < batch.numRows; row += rowsPerStep) {
        this.#number(cells, row, Math.min(batch.numRows, row + rowsPerStep), numbers.subarray(first));
        yield;
      }
      first += batch.numRows;
    }
    return numbers;
  }

  #number(cells: Cells, from: number, to: number, numbers: Uint32Array): void {
    const index = this.#index;
    for (let row = from; row < to; row++) {
      if (cells.isNull(row) || cells.start(row) === cells.start(row + 1)) continue;
      const hash = cells.hash(row, seed);
      let entry = index.find(hash);
      while (entry >= 0 && !cells.equals(row, this.#columns[entry]!, this.#rows[entry]!)) entry = index.findNext(entry);
      if (entry < 0) {
        entry = index.add(hash);
        this.#columns.push(cells);
        this.#rows.push(row);
      }
      numbers[row] = entry + 1;
    }
  }
}

const rowsPerStep = 2048;
