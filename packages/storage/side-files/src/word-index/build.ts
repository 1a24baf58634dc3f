// Builds a word index: for each block of rows, Bloom filters of the keys of its lines and of its trace ids.
import { type Column, openRowGroups, type RowGroup } from '@signaldb/columns';
import { fnv1aLowerCase } from '@signaldb/hash';
import type { ByteReader } from '@signaldb/parquet';
import { type FileRows, getBit, type PackedColumn } from '@signaldb/parquet/thread';
import { FilterBuilder } from './bloom-filter.ts';
import { type Block, blockRows, type IndexedGroup, writeIndex } from './format.ts';
import { addTextKeys, SeenGrams } from './keys.ts';
import { addStructuredKeys } from './structured-body.ts';

/** The filters of words and of ids may each take this share of the size of their lines, or `filterBytesFree`. */
const filterShareMax = 0.01;
const filterBytesFree = 512;

type Visitor = (bytes: Buffer, start: number, end: number) => void;

/**
 * Calls `visit` for the strings that a column has in the rows of a block, and returns their total size. Returns
 * undefined if another engine has stored the column with another type.
 */
type BlockColumns = (name: string, visit: Visitor) => number | undefined;

/** Builds the word index of a Parquet file of logs, from its row groups in their order. */
export class WordIndexBuilder {
  readonly #groups: IndexedGroup[] = [];

  /** Throws ParquetError. */
  async add(group: RowGroup): Promise<void> {
    const columns = await group.read(['body', 'body_value', 'trace_id']);
    this.#groups.push(
      indexGroup(group.rows, (from, to) => (name, visit) => visitDecoded(columns.get(name), from, to, visit)),
    );
  }

  finish(): Uint8Array {
    return writeIndex(this.#groups);
  }
}

/** Builds the word index of a Parquet file of logs. One row group is in memory at a time. Throws ParquetError. */
export async function buildWordIndex(file: ByteReader): Promise<Uint8Array> {
  const builder = new WordIndexBuilder();
  for (const group of await openRowGroups(file)) await builder.add(group);
  return builder.finish();
}

/** Builds the same index from the rows of a file that is being written. This saves decoding the file. */
export function buildWordIndexOfRows({ packed, rowGroups }: FileRows): Uint8Array {
  const columns = new Map(packed.columns.map(({ name }, i) => [name, packed.data[i]!]));
  const groups = rowGroups.map((rows) =>
    indexGroup(
      rows.length,
      (from, to) => (name, visit) => visitPacked(columns.get(name), rows.subarray(from, to), visit),
    ),
  );
  return writeIndex(groups);
}

function indexGroup(rows: number, columnsOf: (from: number, to: number) => BlockColumns): IndexedGroup {
  const blocks: Block[] = [];
  for (let from = 0; from < rows; from += blockRows)
    blocks.push(indexBlock(columnsOf(from, Math.min(rows, from + blockRows))));
  return { rows, blocks };
}

function createBuilders() {
  return { words: new FilterBuilder(), ids: new FilterBuilder(), traces: new FilterBuilder(), seen: new SeenGrams() };
}
/** Reused, because they are larger than most files. A block is built without interruption. */
let builders: ReturnType<typeof createBuilders> | undefined;

function indexBlock(visitColumn: BlockColumns): Block {
  builders ??= createBuilders();
  const keys = builders;
  const { words, ids, traces } = keys;
  keys.seen.clear();
  const plainBytes = visitColumn('body', (bytes, start, end) => addTextKeys(keys, bytes, start, end));
  const structuredBytes = visitColumn('body_value', (bytes, start, end) => addStructuredKeys(keys, bytes, start, end));
  const traceBytes = visitColumn('trace_id', (bytes, start, end) => traces.add(fnv1aLowerCase(bytes, start, end)));
  if (plainBytes === undefined || structuredBytes === undefined) {
    words.addAll();
    ids.addAll();
  }
  if (traceBytes === undefined) traces.addAll();
  const lineBytes = (plainBytes ?? 0) + (structuredBytes ?? 0);
  const bytesMax = Math.max(filterBytesFree, Math.ceil(lineBytes * filterShareMax));
  // A word has so many keys that a search would read most shards.
  return {
    words: words.finish(bytesMax),
    ids: ids.finish(bytesMax, { mayShard: true }),
    traces: traces.finish(Infinity, { mayShard: true }),
  };
}

const nullCode = 0;

/** See `BlockColumns`. An entry of a dictionary is visited once. */
function visitDecoded(column: Column | undefined, from: number, to: number, visit: Visitor): number | undefined {
  if (!column) return 0;
  const { values } = column;
  if (values.kind !== 'text' || column.lists.length > 0) return undefined;
  const { bytes, starts, ends } = values;
  const codes = column.isIdentity ? undefined : column.codes;
  const isVisited = codes && new Uint8Array(values.count + 1);
  let size = 0;
  for (let row = from; row < to; row++) {
    const code = codes ? codes[row]! : row + 1;
    if (code === nullCode) continue;
    size += ends[code]! - starts[code]!;
    if (isVisited?.[code]) continue;
    if (isVisited) isVisited[code] = 1;
    visit(bytes, starts[code]!, ends[code]!);
  }
  return size;
}

/** See `BlockColumns`. */
function visitPacked(column: PackedColumn | undefined, rows: Int32Array, visit: Visitor): number | undefined {
  if (!column || column.nullCount === column.length) return 0;
  const { offsets, values, validity } = column;
  if (!offsets || !values) return undefined;
  const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
  let size = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (validity && !getBit(validity, row)) continue;
    size += offsets[row + 1]! - offsets[row]!;
    visit(bytes, offsets[row]!, offsets[row + 1]!);
  }
  return size;
}
