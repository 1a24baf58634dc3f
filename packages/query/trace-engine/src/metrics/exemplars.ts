import { Turns } from '@signaldb/runtime/async';
import type { Exemplar, SparseSeries } from '@signaldb/traceql';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { startReader, textReader } from '../spans/column-readers.ts';
import { Spans } from '../spans/spans.ts';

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

  /**
   * @param groupCount a number greater than all `groups`
   * @param source the key of the spans' row group, from which `withIds` reads the ids. Without it, `spans` must have them
   */
  offerRows(spans: Spans, { rows, groups, steps, values }: Candidates, groupCount: number, source?: string): void {
    const best = new Int32Array(groupCount * this.windows).fill(-1);
    for (let i = 0; i < rows.length; i++) {
      const slot = this.#slotOf(groups[i]!, steps[i]!);
      const known = best[slot]!;
      if (known < 0 || this.#sign * values[i]! > this.#sign * values[known]!) best[slot] = i;
    }
    const idsOf =
      source === undefined ? idReader(spans) : (row: number) => ({ traceId: '', spanId: '', place: { source, row } });
    const startOf = startReader(spans);
    for (let slot = 0; slot < best.length; slot++) {
      const i = best[slot]!;
      if (i < 0 || !this.#isBetter(slot, values[i]!)) continue;
      const row = rows[i]!;
      this.#best[slot] = {
        ...idsOf(row),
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

function idReader(spans: Spans): (row: number) => Pick<Exemplar, 'traceId' | 'spanId'> {
  const [traceIdOf, spanIdOf] = [textReader(spans, 'trace_id'), textReader(spans, 'span_id')];
  return (row) => ({ traceId: traceIdOf(row) ?? '', spanId: spanIdOf(row) ?? '' });
}

/** An exemplar whose ids haven't been read has the place of its span. */
type Candidate = Exemplar & { readonly place?: { readonly source: string; readonly row: number } };

const idPaths = ['trace_id', 'span_id'];
/** For more exemplars in a row group, whole columns are read instead of single pages. */
const singleRowsMax = 4;
const groupsAtOnce = 8;

/** Reads the ids of the exemplars that remain. Ids are a third of a file, so a scan doesn't read them. */
export async function withIds(
  series: readonly SparseSeries[],
  tenants: readonly TenantSpans[],
  signal: AbortSignal | undefined,
): Promise<SparseSeries[]> {
  const unread = series.flatMap(({ exemplars }): readonly Candidate[] => exemplars).filter(({ place }) => place);
  const read = new Map<Exemplar, Exemplar>();
  const readGroup = async (source: string, own: readonly Candidate[]): Promise<void> => {
    const { rows } = tenants.find(({ collected }) => collected.has(source))!.collected.get(source)!;
    const whole = own.length > singleRowsMax ? await rows.read(idPaths, signal) : undefined;
    const readOne = async (candidate: Candidate): Promise<void> => {
      const { place, ...exemplar } = candidate;
      const columns = whole ?? (await rows.readRows(idPaths, place!.row, place!.row + 1, signal));
      const spans = new Spans({
        rows: 0,
        epoch: 0n,
        columns: (path) => (columns.has(path) ? [columns.get(path)!] : []),
      });
      read.set(candidate, { ...exemplar, ...idReader(spans)(whole ? place!.row : 0) });
    };
    await Promise.all(own.map(readOne));
  };
  const turns = new Turns({ atOnce: groupsAtOnce });
  const bySource = Map.groupBy(unread, ({ place }) => place!.source);
  await Promise.all(Array.from(bySource, ([source, own]) => turns.run(() => readGroup(source, own))));
  return series.map((one) => ({ ...one, exemplars: one.exemplars.map((exemplar) => read.get(exemplar) ?? exemplar) }));
}
