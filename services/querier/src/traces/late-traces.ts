// Reads the traces of spans that have arrived after their hours' calls were rolled up.
import { type BoundedRange, overlaps, widen } from '@signaldb/query-kit/time';
import { callsKind, type LateTraces, readTrace, type SpanGroup } from '@signaldb/trace-engine';
import type { RecordBatch } from 'apache-arrow';
import { fileId, isCommitted, type TableFile, unrestricted } from '../files/table-file.ts';
import { timesOfHours } from '../index/hours.ts';
import type { LateHours } from '../index/segments.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import type { QueryContext } from './context.ts';
import { TraceIndex } from './trace-index.ts';

const reachNs = BigInt(callsKind.reachMs) * 1_000_000n;
const traceBytesMax = 4 << 20;

/** Serves one query. It looks up a limited number of traces, and each only once in a file. Hidden spans are included. */
export class LateTraceReader {
  readonly #context: QueryContext;
  readonly #tables: TenantTables;
  readonly #index: TraceIndex;
  readonly #signal: AbortSignal;
  readonly #traceIds = new Set<string>();
  /** By trace id and file. Undefined if the trace is too large. */
  readonly #spans = new Map<string, readonly RecordBatch[] | undefined>();

  constructor(context: QueryContext, tables: TenantTables, signal: AbortSignal) {
    this.#context = context;
    this.#tables = tables;
    this.#index = new TraceIndex(context.sideFiles, tables.tables.get('traces')!);
    this.#signal = signal;
  }

  /** Undefined if there are too many. */
  async read({ hours, covered, added }: LateHours): Promise<LateTraces | undefined> {
    const { lateRowsMax } = callsKind;
    const times = widen(timesOfHours(hours[0]!, hours.at(-1)), reachNs) as BoundedRange;
    const near = (files: readonly TableFile[]) => files.filter((file) => overlaps(file.times, times)).map(unrestricted);
    const committedRows = added.reduce((sum, { source, rows }) => sum + (source.kind === 'object' ? rows : 0), 0);
    if (committedRows > lateRowsMax) return undefined;
    const ids = new Set<string>();
    for (const group of await this.#context.spans.open(this.#tables, near(added), ['trace_id', 'start_time'])) {
      for (const id of await this.#traceIdsIn(group, times)) ids.add(id);
      if (new Set([...ids, ...this.#traceIds]).size > lateRowsMax) return undefined;
    }
    for (const id of ids) this.#traceIds.add(id);
    const [before, since] = [await this.#spansOf(ids, near(covered)), await this.#spansOf(ids, near(added))];
    return before && since && { covered: before, added: since };
  }

  async #traceIdsIn({ rows }: SpanGroup, { min, max }: BoundedRange): Promise<string[]> {
    const columns = await rows.read(['trace_id', 'start_time'], this.#signal);
    const [ids, starts] = [columns.get('trace_id'), columns.get('start_time')];
    if (ids?.values.kind !== 'text' || starts?.values.kind !== 'long') return [];
    const [texts, { longs }] = [ids.values, starts.values];
    const isWithin = (ns: bigint): boolean => ns >= min && ns <= max;
    const codes = new Set(ids.codes.filter((_, row) => isWithin(longs[starts.codes[row]!]!)));
    return Array.from(codes, (code) => texts.bytes.toString('latin1', texts.starts[code], texts.ends[code]));
  }

  async #spansOf(ids: ReadonlySet<string>, files: readonly TableFile[]): Promise<RecordBatch[] | undefined> {
    const isIndexed = this.#index.exists && files.some(isCommitted);
    const found = await Promise.all(
      Array.from(ids, async (id) => {
        const holders = isIndexed ? await this.#index.withTraces(files, [id]) : files;
        return Promise.all(holders.map((file) => this.#spansIn(file, id)));
      }),
    );
    const parts = found.flat();
    return parts.includes(undefined) ? undefined : parts.flatMap((batches) => batches!);
  }

  async #spansIn(file: TableFile, traceId: string): Promise<readonly RecordBatch[] | undefined> {
    const key = `${traceId} ${fileId(file.source)}`;
    if (!this.#spans.has(key)) {
      const groups = await this.#context.spans.openTrace(this.#tables, [file], traceId);
      const { batches, isCut } = await readTrace({ groups, traceId, bytesMax: traceBytesMax, signal: this.#signal });
      this.#spans.set(key, isCut ? undefined : batches);
    }
    return this.#spans.get(key);
  }
}
