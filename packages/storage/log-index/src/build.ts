import { type Column, ColumnCache, openRowGroups } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { type FileRows, getBit, type PackedColumn } from '@signaldb/parquet/thread';
import { FilterBuilder } from './filter.ts';
import { type Block, blockRows, type IndexedGroup, writeIndex } from './format.ts';
import { addTextKeys, KnownWords, traceKey } from './keys.ts';
import { addStructuredKeys } from './structured-body.ts';

/** The filters of words and of ids may each take this share of the size of their text, or `filterBytesFree`. */
const filterShareMax = 0.01;
const filterBytesFree = 512;

function createBuilders() {
  const [words, ids, traces] = [new FilterBuilder(), new FilterBuilder(), new FilterBuilder()];
  return { words, ids, traces, known: new KnownWords() };
}
/** Reused, because they are larger than most files. A block is built without interruption. */
let builders: ReturnType<typeof createBuilders> | undefined;

/** Builds the word index of a Parquet file of logs. One row group is in memory at a time. Throws ParquetError. */
export async function buildWordIndex(file: ByteReader): Promise<Uint8Array> {
  const groups: IndexedGroup[] = [];
  for (const group of await openRowGroups(file, { cache: new ColumnCache({ bytesMax: 0 }), key: '' })) {
    const columns = await group.read(['body', 'body_value', 'trace_id']);
    groups.push(indexGroup(group.rows, (name, from, to, use) => visitTexts(columns.get(name), from, to, use)));
  }
  return writeIndex(groups);
}

/** Builds the same index from the rows of a file that is being written. This saves decoding the file. */
export function buildWordIndexOfRows({ packed, rowGroups }: FileRows): Uint8Array {
  const columns = new Map(packed.columns.map(({ name }, i) => [name, packed.data[i]!]));
  return writeIndex(
    rowGroups.map((rows) =>
      indexGroup(rows.length, (name, from, to, use) => {
        const column = columns.get(name);
        return column ? visitPackedTexts(column, rows.subarray(from, to), use) : 0;
      }),
    ),
  );
}

function indexGroup(
  rows: number,
  visitRows: (name: string, from: number, to: number, use: UseText) => number,
): IndexedGroup {
  builders ??= createBuilders();
  const keys = builders;
  const blocks: Block[] = [];
  for (let from = 0; from < rows; from += blockRows) {
    const visit = (name: string, use: UseText) => visitRows(name, from, Math.min(rows, from + blockRows), use);
    keys.known.clear();
    const textBytes =
      visit('body', (bytes, start, end) => addTextKeys(keys, bytes, start, end)) +
      visit('body_value', (bytes, start, end) => addStructuredKeys(keys, bytes, start, end));
    const traceBytes = visit('trace_id', (bytes, start, end) => keys.traces.add(traceKey(bytes, start, end)));
    if (textBytes === unknownTexts) for (const filter of [keys.words, keys.ids]) filter.addAll();
    if (traceBytes === unknownTexts) keys.traces.addAll();
    const bytesMax = Math.max(filterBytesFree, Math.ceil(textBytes * filterShareMax));
    blocks.push({
      words: keys.words.finish(bytesMax),
      ids: keys.ids.finish(bytesMax),
      traces: keys.traces.finish(Number.POSITIVE_INFINITY),
    });
  }
  return { rows, blocks };
}

type UseText = (bytes: Buffer, start: number, end: number) => void;

/** The size of a column that another engine has stored with another type than text. */
const unknownTexts = Number.POSITIVE_INFINITY;

/** Calls `use` for the texts of some rows, once for each entry of a dictionary. Returns the size of all rows' texts. */
function visitTexts(column: Column | undefined, from: number, to: number, use: UseText): number {
  if (!column) return 0;
  const { values } = column;
  if (values.kind !== 'text' || column.lists.length > 0) return unknownTexts;
  const { bytes, starts, ends } = values;
  const codes = column.isIdentity ? undefined : column.codes;
  const isSeen = codes && new Uint8Array(values.count + 1);
  let size = 0;
  for (let row = from; row < to; row++) {
    const code = codes ? codes[row]! : row + 1;
    if (code === 0) continue;
    size += ends[code]! - starts[code]!;
    if (isSeen?.[code]) continue;
    if (isSeen) isSeen[code] = 1;
    use(bytes, starts[code]!, ends[code]!);
  }
  return size;
}

/** As `visitTexts`, for some rows of a packed column. */
function visitPackedTexts(column: PackedColumn, rows: Int32Array, use: UseText): number {
  const { offsets, values, validity } = column;
  if (column.nullCount === column.length) return 0;
  if (!offsets || !values) return unknownTexts;
  const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
  let size = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (validity && !getBit(validity, row)) continue;
    size += offsets[row + 1]! - offsets[row]!;
    use(bytes, offsets[row]!, offsets[row + 1]!);
  }
  return size;
}
