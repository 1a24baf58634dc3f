// The second pass of a log query. Its rows are scattered over many pages and files, so they are gathered in batches, and
// the labels of a stream are derived once in a batch.
import type { Column, Columns } from '@signaldb/columns';
import { compileEntries, type LogEntry, type LogQuery, storedSearches } from '@signaldb/logql';
import { textOf } from '@signaldb/query-kit';
import { readLabelColumns, readRowLabels } from '../labels/index.ts';
import { type GatheredPart, gatheredRows } from '../select/gathered-rows.ts';
import { type Portion, portionsOf, readLinePages } from '../select/line-pages.ts';
import { openAhead } from '../select/open-ahead.ts';
import { planOf } from '../select/plan.ts';
import { narrowed, type Part } from '../select/rows.ts';
import type { Run } from '../select/run.ts';
import { readLinesOf } from '../select/select-parts.ts';
import type { Hit } from './first-rows.ts';

/** The memory of an entry or a label, besides its texts. */
const objectBytes = 100;
/** The pages of a result are decoded when they are read ahead. */
const decodedPerStoredByte = 8;
/** A batch keeps its lines and the decoded pages of its parts in memory. It ends with this many bytes of them. */
const batchBytesMax = 8 << 20;
/** What a column of a part and a gathered value count for, besides their strings. */
const [columnBytes, valueBytes] = [8 << 10, 16];

/** The memory of an entry. */
export function bytesOfEntry({ line, stream, metadata, parsed }: LogEntry): number {
  let bytes = objectBytes + 2 * line.length;
  // Entries share their stream here, but an answer repeats its labels for each of them.
  for (const [name, value] of stream) bytes += name.length + value.length;
  for (const labels of [metadata, parsed])
    for (const [name, value] of labels) bytes += objectBytes + name.length + value.length;
  return bytes;
}

/** The hits in some consecutive pages, in the order of the part's rows. */
interface HitPages extends Part {
  readonly hits: readonly Hit[];
}

function inPages(all: readonly Hit[]): HitPages[] {
  return [...Map.groupBy(all, ({ part }) => part)].flatMap(([found, hits]) => {
    hits.sort((a, b) => a.row - b.row);
    const parts = narrowed({ ...found, rows: Uint32Array.from(hits, ({ row }) => row) });
    return parts.map((part) => ({ ...part, hits: hits.splice(0, part.rows.length) }));
  });
}

/** Returns a function that gives the lines of the rows, in their order. Their pages don't enter the cache. */
async function openLines(part: HitPages, run: Run): Promise<(row: number) => string> {
  const pages = await readLinePages(part.hits[0]!.group.rows, part.first, part.rows, run.signal);
  const portions = pages ? portionsOf(part, pages, run).reverse() : [];
  let lines = pages ? undefined : await readLinesOf(part, run);
  return (row) => {
    let portion: Portion | undefined;
    while (portions.length > 0 && portions.at(-1)!.rows[0]! <= row) portion = portions.pop();
    lines = portion?.decode() ?? lines!;
    const code = lines.codes[row]!;
    if (pages) run.stats.bytes += lines.values.ends[code]! - lines.values.starts[code]!;
    return textOf(lines.values, code);
  };
}

/** A long value that a dictionary has once may be copied for each row. */
function gatheredBytes({ values, lists, codes }: Column, row: number): number {
  let from = row;
  let to = row + 1;
  for (const offsets of lists) [from, to] = [offsets[from]!, offsets[to]!];
  let bytes = valueBytes * (to - from);
  if (values.kind === 'text')
    for (let i = from; i < to; i++) bytes += values.ends[codes[i]!]! - values.starts[codes[i]!]!;
  return bytes;
}

/** Parts whose labels have the same columns, with their hits and lines. */
class Batch {
  readonly parts: GatheredPart[] = [];
  readonly hits: Hit[] = [];
  readonly lines: string[] = [];
  #bytes = 0;

  fits(columns: Columns): boolean {
    const first = this.parts[0]?.columns ?? columns;
    if (this.#bytes > batchBytesMax || first.size !== columns.size) return false;
    return [...columns].every(([path, { values, lists }]) => {
      const other = first.get(path);
      return other?.values.kind === values.kind && other.lists.length === lists.length;
    });
  }

  /** Adds hits of a part from a position on, until the batch is full. Returns the position after them. */
  add({ slice, rows, hits }: HitPages, from: number, columns: Columns, lineOf?: (row: number) => string): number {
    let to = from;
    for (; to < rows.length && this.#bytes <= batchBytesMax; to++) {
      const line = hits[to]!.line ?? lineOf!(rows[to]!);
      this.hits.push(hits[to]!);
      this.lines.push(line);
      this.#bytes += 2 * line.length;
      for (const column of columns.values()) this.#bytes += gatheredBytes(column, rows[to]!);
    }
    this.parts.push({ slice, rows: rows.subarray(from, to), columns });
    for (const { values } of columns.values())
      this.#bytes += columnBytes + (values.kind === 'text' ? values.bytes.length : 0);
    return to;
  }
}

/** Reads all labels of the rows, and runs the whole pipeline. @throws QueryError if they exceed the query's memory */
export async function readEntries(query: LogQuery, hits: readonly Hit[], run: Run, usedBytes = 0): Promise<LogEntry[]> {
  // The rows have passed the plan's filters, perhaps by a derived id, which isn't among their labels.
  const { conditions, lineFilters } = planOf(query.matchers, query.stages);
  const passed = new Set<unknown>([...conditions, ...lineFilters, ...storedSearches(query.stages)]);
  const stages = query.stages.filter((stage) => !passed.has(stage.type === 'label-filter' ? stage.filter : stage));
  const entryOf = compileEntries(stages, run.nowNs);
  const entries = new Map<Hit, LogEntry | undefined>();
  let bytes = usedBytes;
  for await (const { parts, hits: own, lines } of batchesOf(hits, run)) {
    const labelsOf = await readRowLabels(gatheredRows(parts), run.signal, lines);
    await run.inChunks(own.length, 64, (from, to) => {
      for (let i = from; i < to; i++) {
        const entry = entryOf({ timeNs: own[i]!.timeNs, line: lines[i]!, ...labelsOf(i) });
        bytes += entry ? bytesOfEntry(entry) : 0;
        run.checkMemory(bytes, 'ask for fewer lines');
        entries.set(own[i]!, entry);
      }
    });
  }
  return hits.flatMap((hit) => entries.get(hit) ?? []);
}

async function* batchesOf(hits: readonly Hit[], run: Run): AsyncGenerator<Batch> {
  const open = (part: HitPages) =>
    Promise.all([
      part.hits.every(({ line }) => line !== undefined) ? undefined : openLines(part, run),
      readLabelColumns(part.slice, run.signal),
    ]);
  const costOf = ({ slice, hits }: HitPages) => {
    const { isRemote, bytes, rows } = hits[0]!.group;
    return { isRemote, bytes: (decodedPerStoredByte * bytes * slice.rows) / rows.rows };
  };
  let batch = new Batch();
  for await (const [part, [lineOf, columns]] of openAhead(inPages(hits), { open, costOf }))
    for (let done = 0; done < part.rows.length; await run.pause()) {
      if (!batch.fits(columns)) {
        yield batch;
        batch = new Batch();
      }
      done = batch.add(part, done, columns, lineOf);
    }
  if (batch.parts.length > 0) yield batch;
}
