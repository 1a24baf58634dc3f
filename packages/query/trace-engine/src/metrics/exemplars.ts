import type { Exemplar } from '@signaldb/traceql';
import { startReader, textReader } from '../spans/column-readers.ts';
import type { Spans } from '../spans/spans.ts';

/** Element i of each array describes one span. */
export interface Candidates {
  readonly rows: Uint32Array;
  readonly groups: Uint32Array;
  readonly steps: Uint32Array;
  readonly values: Float64Array;
}

/** Divides the time range into equal windows, and keeps the span with the greatest or least value in each, for each group. */
export class Exemplars {
  readonly windows: number;
  readonly #windowOfStep: Uint32Array;
  readonly #sign: 1 | -1;
  /** By group × `windows` + window. */
  readonly #best: (Exemplar | undefined)[] = [];

  constructor({ steps, windows, prefers }: { steps: number; windows: number; prefers: 'greatest' | 'least' }) {
    this.windows = Math.min(windows, steps);
    this.#windowOfStep = new Uint32Array(steps).map((_, step) => Math.floor((step * this.windows) / steps));
    this.#sign = prefers === 'greatest' ? 1 : -1;
  }

  /** @param groupCount a number greater than all `groups` */
  offerRows(spans: Spans, { rows, groups, steps, values }: Candidates, groupCount: number): void {
    // Ids are decoded only for the best candidate of each window.
    const best = new Int32Array(groupCount * this.windows).fill(-1);
    for (let i = 0; i < rows.length; i++) {
      const slot = this.#slotOf(groups[i]!, steps[i]!);
      const known = best[slot]!;
      if (known < 0 || this.#sign * values[i]! > this.#sign * values[known]!) best[slot] = i;
    }
    const [traceIdOf, spanIdOf] = [textReader(spans, 'trace_id'), textReader(spans, 'span_id')];
    const startOf = startReader(spans);
    for (let slot = 0; slot < best.length; slot++) {
      const i = best[slot]!;
      if (i < 0 || !this.#isBetter(slot, values[i]!)) continue;
      const row = rows[i]!;
      this.#best[slot] = {
        traceId: traceIdOf(row) ?? '',
        spanId: spanIdOf(row) ?? '',
        startNs: startOf(row),
        value: values[i]!,
      };
    }
  }

  offer(group: number, step: number, exemplar: Exemplar | undefined): void {
    const slot = this.#slotOf(group, step);
    if (exemplar !== undefined && this.#isBetter(slot, exemplar.value)) this.#best[slot] = exemplar;
  }

  /** Whether a span with this value would be kept. */
  wants(group: number, step: number, value: number): boolean {
    return this.#isBetter(this.#slotOf(group, step), value);
  }

  /** The exemplar of the window that contains a step. */
  at(group: number, step: number): Exemplar | undefined {
    return this.#best[this.#slotOf(group, step)];
  }

  /** The exemplars of a group, oldest first. */
  of(group: number): Exemplar[] {
    return this.#best.slice(group * this.windows, (group + 1) * this.windows).filter((one) => one !== undefined);
  }

  #slotOf(group: number, step: number): number {
    return group * this.windows + this.#windowOfStep[step]!;
  }

  #isBetter(slot: number, value: number): boolean {
    const known = this.#best[slot];
    return known === undefined || this.#sign * value > this.#sign * known.value;
  }
}
