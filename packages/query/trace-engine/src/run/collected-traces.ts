import { bytesOfColumn, type Column } from '@signaldb/columns';
import { gatherSpans, type SpansPart } from '../spans/gather-spans.ts';
import type { GroupTraces } from '../spans/group-traces.ts';
import { Spans } from '../spans/spans.ts';
import type { TraceLimit } from './trace-limit.ts';

interface Part extends SpansPart {
  /** The columns of the spans. */
  readonly paths: readonly string[];
}

interface Copy extends Part {
  readonly bytes: number;
}

/** The objects of a column, beside its arrays. */
const columnBytes = 1024;
/**
 * Several traces are only examined together if they take at most this part of the limit. The query still refers to the
 * spans of earlier traces while the next ones are collected and joined.
 */
const shareOfSeveral = 1 / 4;

/**
 * Spans of some traces, collected from one row group after another. If they exceed the limit together, only the first
 * traces are kept.
 */
export class CollectedTraces {
  readonly #traces: GroupTraces;
  readonly #limit: TraceLimit;
  /** For each trace that is kept, the number of its spans so far. */
  #counts: Map<number, number>;
  /** Traces that exceed the limit on their own. */
  readonly #cut = new Set<number>();
  #copies: readonly Copy[] = [];
  /** Rows of groups whose columns are still in memory. */
  #latest: readonly Part[] = [];

  constructor(traces: GroupTraces, numbers: readonly number[], limit: TraceLimit) {
    this.#traces = traces;
    this.#limit = limit;
    this.#counts = new Map(numbers.map((trace) => [trace, 0]));
  }

  /** Whether more spans of a trace are needed. */
  readonly needs = (trace: number): boolean => this.#counts.has(trace) && !this.#cut.has(trace);

  /** Adds the spans that a group has of some traces. */
  add(spans: Spans, paths: readonly string[], wanted: readonly number[]): void {
    this.#latest = [...this.#latest, { spans, paths, rows: this.#find(spans, wanted) }];
  }

  /**
   * Copies the spans, so that the columns of their groups can be released. Returns false if there is nothing to copy.
   */
  releaseGroups(): boolean {
    if (this.#latest.length === 0) return false;
    this.#copies = [...this.#copies, copyOf(this.#latest)];
    this.#latest = [];
    const { bytesMax } = this.#limit;
    while (this.#hasTooManySpans || (this.#counts.size > 1 && this.#bytes > bytesMax * shareOfSeveral)) {
      this.#keepHalf();
      this.#copies = this.#copies.map((copy) => copyOf([copy]));
    }
    if (this.#bytes > bytesMax) for (const trace of this.#counts.keys()) this.#cutTrace(trace, 'bytes');
    return true;
  }

  /** The spans of the traces that are kept, and the number of these traces. */
  finish(): { readonly spans: Spans; readonly count: number } {
    while (this.#hasTooManySpans) this.#keepHalf();
    const parts = [...this.#copies, ...this.#latest];
    // Joined columns are made when they are used. Until then, they would keep the copies in memory.
    const spans = this.#copies.length === 0 ? gatherSpans(parts) : copyOf(parts).spans;
    return { spans, count: this.#counts.size };
  }

  get #hasTooManySpans(): boolean {
    const spans = [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
    return this.#counts.size > 1 && spans > this.#limit.spansMax;
  }

  get #bytes(): number {
    return this.#copies.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  #keepHalf(): void {
    const kept = [...this.#counts.keys()].slice(0, this.#counts.size >> 1);
    this.#counts = new Map(kept.map((trace) => [trace, 0]));
    const keepIn = <T extends Part>(part: T): T => ({ ...part, rows: this.#find(part.spans, kept) });
    this.#copies = this.#copies.map(keepIn);
    this.#latest = this.#latest.map(keepIn);
  }

  /** The rows of some traces, without those that exceed the limit. */
  #find({ traces: own }: Spans, wanted: readonly number[]): Uint32Array {
    const found: Uint32Array[] = [];
    for (const trace of wanted) {
      const number = own.find(this.#traces, trace);
      if (number < 0) continue;
      const all = own.rows.subarray(own.starts[number], own.starts[number + 1]);
      const known = this.#counts.get(trace)!;
      const fitting = all.subarray(0, this.#limit.spansMax - known);
      if (fitting.length < all.length) this.#cutTrace(trace, 'spans');
      this.#counts.set(trace, known + fitting.length);
      found.push(fitting);
    }
    return joinRows(found);
  }

  #cutTrace(trace: number, reason: 'spans' | 'bytes'): void {
    this.#cut.add(trace);
    this.#limit.exceeded.set(this.#traces.id(trace), reason);
  }
}

function joinRows(parts: readonly Uint32Array[]): Uint32Array {
  const rows = new Uint32Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    rows.set(part, at);
    at += part.length;
  }
  return rows;
}

/** Copies rows with their values, so that nothing refers to the columns of the parts. */
function copyOf(parts: readonly Part[]): Copy {
  const joined = gatherSpans(parts);
  const paths = [...new Set(parts.flatMap((part) => part.paths))];
  const columns = new Map(paths.map((path) => [path, joined.columns(path)]));
  const bytes = [...columns.values()].flat().reduce((sum, column) => sum + bytesOfColumn(column) + columnBytes, 0);
  const rows = Uint32Array.from({ length: joined.rows }, (_, row) => row);
  return { spans: spansOf(columns, joined), paths, bytes, rows };
}

/** A function of its own, because the one that `Spans` keeps would otherwise also keep the columns of the parts. */
const spansOf = (columns: ReadonlyMap<string, readonly Column[]>, { rows, epoch }: Spans): Spans =>
  new Spans({ rows, epoch, columns: (path) => columns.get(path) ?? [] });
