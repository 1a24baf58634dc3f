import { withCapacity } from '@signaldb/hash';
import { Semaphore } from '@signaldb/runtime/async';
import type { Exemplar, SparseSeries, TimeSteps } from '@signaldb/traceql';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { spanReader } from '../spans/column-readers.ts';
import { Spans } from '../spans/spans.ts';

/** The usual number of rows in a page of a file. */
const pageRows = 4096;

/**
 * Whether the exemplars of a count are the longest spans of a row group. In a group with several pages, they are the first
 * ones instead. Then those of all series share a few pages of ids, and no durations are read.
 */
export const ranksByDuration = (rows: number): boolean => rows <= pageRows;

/** Element i of each array describes one span. */
export interface Candidates {
  readonly rows: Uint32Array;
  readonly groups: Uint32Array;
  readonly steps: Uint32Array;
  readonly values: Float64Array;
}

interface ExemplarOptions {
  readonly steps: TimeSteps;
  readonly windows: number;
  readonly prefers: 'greatest' | 'least';
  readonly countsAtEnd: boolean | undefined;
}

/** Divides the time range into equal windows, and keeps the span with the greatest or least value in each, for each group. */
export class Exemplars {
  readonly windows: number;
  readonly #steps: TimeSteps;
  readonly #windowOfStep: Uint32Array;
  readonly #sign: 1 | -1;
  readonly #countsAtEnd: boolean | undefined;
  /** By group × `windows` + window. */
  readonly #best = new Map<number, Exemplar>();
  /** Their values times `#sign`, or NaN. */
  #values = new Float64Array(0);

  constructor({ steps, windows, prefers, countsAtEnd }: ExemplarOptions) {
    this.#countsAtEnd = countsAtEnd;
    this.windows = Math.min(windows, steps.count);
    this.#steps = steps;
    this.#windowOfStep = new Uint32Array(steps.count).map((_, step) => Math.floor((step * this.windows) / steps.count));
    this.#sign = prefers === 'greatest' ? 1 : -1;
  }

  /** @param source the key of the spans' row group, from which `withIds` reads ids and times. Without it, `spans` must have them */
  offerRows(spans: Spans, candidates: Candidates, source?: string): void {
    const { rows, steps, values } = candidates;
    const { first, stepNs } = this.#steps;
    const describe = source === undefined ? spanReader(spans, this.#countsAtEnd) : undefined;
    for (const [slot, i] of this.#improvements(candidates)) {
      const [row, value] = [rows[i]!, values[i]!];
      // Until the start is read, any time in the same step will do.
      const unread = { traceId: '', spanId: '', startNs: first + BigInt(steps[i]!) * stepNs, place: { source, row } };
      this.#best.set(slot, { ...(describe?.(row) ?? unread), value });
    }
  }

  /** For each slot, the position of the best candidate, if it is better than the slot's exemplar. */
  #improvements({ groups, steps, values }: Candidates): ReadonlyMap<number, number> {
    const better = new Map<number, number>();
    const next = (from: number) =>
      nextBetter(groups, steps, values, this.#values, this.#windowOfStep, this.windows, this.#sign, from);
    for (let i = next(0); i < values.length; i = next(i + 1)) {
      const slot = this.#slotOf(groups[i]!, steps[i]!);
      this.#setValue(slot, values[i]!);
      better.set(slot, i);
    }
    return better;
  }

  offer(group: number, step: number, exemplar: Exemplar | undefined): void {
    const slot = this.#slotOf(group, step);
    if (exemplar === undefined || !this.#isBetter(slot, exemplar.value)) return;
    this.#setValue(slot, exemplar.value);
    this.#best.set(slot, exemplar);
  }

  /** Whether a span with this value would be kept. */
  wants(group: number, step: number, value: number): boolean {
    return this.#isBetter(this.#slotOf(group, step), value);
  }

  /** The exemplar of the window that contains a step. */
  at(group: number, step: number): Exemplar | undefined {
    return this.#best.get(this.#slotOf(group, step));
  }

  /** The exemplars of a group, oldest first. */
  of(group: number): Exemplar[] {
    return Array.from({ length: this.windows }, (_, i) => this.#best.get(group * this.windows + i)).filter(
      (one) => one !== undefined,
    );
  }

  #slotOf(group: number, step: number): number {
    return Math.imul(group, this.windows) + this.#windowOfStep[step]!;
  }

  #isBetter(slot: number, value: number): boolean {
    return slot >= this.#values.length || !(this.#sign * value <= this.#values[slot]!);
  }

  #setValue(slot: number, value: number): void {
    const { length } = this.#values;
    if (slot >= length) this.#values = withCapacity(this.#values, slot + 1).fill(Number.NaN, length);
    this.#values[slot] = this.#sign * value;
  }
}

/** The position of the next candidate that `#isBetter`. It visits each span, so it has nothing else in its loop. */
function nextBetter(
  groups: Uint32Array,
  steps: Uint32Array,
  values: Float64Array,
  best: Float64Array,
  windowOfStep: Uint32Array,
  windows: number,
  sign: number,
  from: number,
): number {
  let i = from;
  for (; i < values.length; i++) {
    const slot = (Math.imul(groups[i]!, windows) + windowOfStep[steps[i]!]!) | 0;
    if (slot >= best.length || !(sign * values[i]! <= best[slot]!)) break;
  }
  return i;
}

/** An exemplar whose ids haven't been read has the place of its span. */
type Candidate = Exemplar & { readonly place?: { readonly source: string; readonly row: number } };

const groupsAtOnce = 64;

/** Reads the ids of the exemplars that remain. Ids are a third of a file, so a scan doesn't read them. */
export async function withIds(
  series: readonly SparseSeries[],
  tenants: readonly TenantSpans[],
  { signal, countsAtEnd }: { readonly signal: AbortSignal | undefined; readonly countsAtEnd: boolean | undefined },
): Promise<SparseSeries[]> {
  const idPaths = ['trace_id', 'span_id', 'start_time', ...(countsAtEnd ? ['duration_ns'] : [])];
  const unread = series.flatMap(({ exemplars }): readonly Candidate[] => exemplars).filter(({ place }) => place);
  const read = new Map<Exemplar, Exemplar>();
  const readGroup = async (source: string, own: readonly Candidate[]): Promise<void> => {
    const { rows } = (await Promise.all(tenants.map((tenant) => tenant.groupOf(source)))).find(Boolean)!;
    const byPage = Map.groupBy(own, ({ place }) => Math.floor(place!.row / pageRows));
    const readsAll = 2 * byPage.size * pageRows > rows.rows;
    const reads: (readonly Candidate[])[] = readsAll ? [own] : [...byPage.values()];
    // One after the other, so that they find the dictionary of the first.
    for (const some of reads) {
      const from = readsAll ? 0 : some.reduce((least, { place }) => Math.min(least, place!.row), rows.rows);
      const to = some.reduce((end, { place }) => Math.max(end, place!.row + 1), 0);
      const columns = await (readsAll ? rows.read(idPaths, signal) : rows.readRows(idPaths, from, to, signal));
      const describe = spanReader(
        new Spans({ rows: 0, epoch: 0n, columns: (path) => (columns.has(path) ? [columns.get(path)!] : []) }),
        countsAtEnd,
      );
      for (const one of some) read.set(one, { ...describe(one.place!.row - from), value: one.value });
    }
  };
  const semaphore = new Semaphore({ atOnce: groupsAtOnce });
  const bySource = Map.groupBy(unread, ({ place }) => place!.source);
  await Promise.all(Array.from(bySource, ([source, own]) => semaphore.run(() => readGroup(source, own))));
  return series.map((one) => ({ ...one, exemplars: one.exemplars.map((exemplar) => read.get(exemplar) ?? exemplar) }));
}
