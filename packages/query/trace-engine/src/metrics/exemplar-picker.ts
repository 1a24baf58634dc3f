import type { Exemplar } from '@signaldb/traceql';
import { longReader, textReader } from '../spans/column-readers.ts';
import type { Spans } from '../spans/spans.ts';

/** Selects one span for each cell: the one with the greatest or the smallest value. */
export class ExemplarPicker {
  readonly #sign: 1 | -1;
  readonly #found: (Exemplar | undefined)[] = [];
  /** The best value of each cell, multiplied by the sign. */
  #values = new Float64Array(0);

  constructor(prefers: 'greatest' | 'least') {
    this.#sign = prefers === 'greatest' ? 1 : -1;
  }

  /** Offers rows of some spans. Each has a cell and a value. */
  offer(spans: Spans, rows: Uint32Array, cells: Uint32Array, values: Float64Array): void {
    let last = 0;
    for (let i = 0; i < cells.length; i++) if (cells[i]! > last) last = cells[i]!;
    const best = this.#valuesUpTo(last);
    /** For each cell, the place of the best span in `rows`, plus 1; 0 if none is better than before. */
    const better = new Uint32Array(last + 1);
    for (let i = 0; i < cells.length; i++) {
      const value = values[i]! * this.#sign;
      if (!(value > best[cells[i]!]!)) continue;
      best[cells[i]!] = value;
      better[cells[i]!] = i + 1;
    }
    const [traceIds, spanIds] = [textReader(spans, 'trace_id'), textReader(spans, 'span_id')];
    const starts = longReader(spans, 'start_time');
    for (let cell = 0; cell <= last; cell++) {
      if (better[cell] === 0) continue;
      const place = better[cell]! - 1;
      const row = rows[place]!;
      this.#found[cell] = {
        traceId: traceIds(row) ?? '',
        spanId: spanIds(row) ?? '',
        startNs: starts(row) ?? 0n,
        value: values[place]!,
      };
    }
  }

  /** Offers what another picker has found. `cells` has the cell here for each cell there, or -1 for those to leave out. */
  merge(other: ExemplarPicker, cells: Int32Array): void {
    const best = this.#valuesUpTo(cells.reduce((a, b) => Math.max(a, b), 0));
    for (let i = 0; i < cells.length; i++) {
      const [cell, found] = [cells[i]!, other.#found[i]];
      if (cell < 0 || found === undefined || !(other.#values[i]! > best[cell]!)) continue;
      best[cell] = other.#values[i]!;
      this.#found[cell] = found;
    }
  }

  at(cell: number): Exemplar | undefined {
    return this.#found[cell];
  }

  #valuesUpTo(cell: number): Float64Array {
    if (cell >= this.#values.length) {
      const values = new Float64Array(Math.max(cell + 1, this.#values.length * 2)).fill(Number.NEGATIVE_INFINITY);
      values.set(this.#values);
      this.#values = values;
    }
    return this.#values;
  }
}
