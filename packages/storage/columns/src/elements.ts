// Converts the levels and codes of data pages to elements and lists
// (https://parquet.apache.org/docs/file-format/nestedencoding/).
import {
  type DataPage,
  decodeHybrid,
  Encoding,
  isCoded,
  levelsMax,
  type PageMemory,
  type PageReader,
  ParquetError,
  type SchemaLeaf,
  ScratchInts,
  unpack,
} from '@signaldb/parquet/scan';
import type { Codes } from './column.ts';
import type { ValueSink } from './value-sink.ts';

/** The parts of a column except for its values. */
export interface Elements {
  readonly rows: number;
  readonly length: number;
  readonly lists: readonly Uint32Array[];
  /** Absent if every element has its own value, in order. */
  readonly codes?: Codes;
}

/**
 * Decodes data pages. Codes for the dictionary are at most `distinct`. Values that the pages contain themselves are
 * added to `sink` and numbered after the existing ones. Booleans are codes already and need no sink.
 */
export function decodeElements(
  pages: PageReader<SchemaLeaf>,
  distinct: number,
  sink: ValueSink | undefined,
  memory: PageMemory,
): Elements {
  const { leaf, levels: total } = pages;
  if (total > levelsMax) throw new ParquetError(`a column chunk claims ${total} values, more than can be read`);
  const codeMax = distinct + (sink ? pages.uncodedLevels : 0);
  const chunk = { leaf, pages, memory, distinct, sink, codeMax, total };
  if (leaf.maxRepetition === 0) return decodeFlat(chunk);
  const elements = leaf.maxRepetition === 1 ? decodeLists(chunk) : decodeNested(chunk);
  pages.checkRows(elements.rows);
  return elements;
}

/** The data pages of a column chunk, with everything that is needed to decode them. */
interface EncodedChunk {
  readonly leaf: SchemaLeaf;
  readonly pages: PageReader;
  readonly memory: PageMemory;
  /** The number of values in the dictionary. */
  readonly distinct: number;
  readonly sink: ValueSink | undefined;
  /** The greatest code that an element can have. */
  readonly codeMax: number;
  /** The number of elements. */
  readonly total: number;
}

function decodeFlat({ leaf, pages, memory, distinct, sink, codeMax, total }: EncodedChunk): Elements {
  let codes: Codes | undefined;
  let at = 0;
  for (let i = 0; i < pages.count; i++) {
    const page = pages.openPositions(i, memory);
    const first = takeValues(page, sink);
    if (!codes && (first !== at + 1 || page.present < page.count)) codes = identityCodes(codeMax, total, at);
    if (codes) {
      const present = first === undefined ? readCodes(page, distinct) : numbersFrom(first, page.present);
      if (page.valueRows) scatter(present, page.valueRows, codes.subarray(at));
      else codes.set(page.definition ? spread(present, page.definition, leaf.maxDefinition) : present, at);
    }
    at += page.count;
  }
  return { rows: total, length: total, lists: [], ...(codes && { codes }) };
}

/**
 * Adds the values that a page contains to the sink. Returns the number of the first, or undefined if the page has codes
 * instead.
 */
function takeValues({ encoding, bytes, present }: DataPage, sink: ValueSink | undefined): number | undefined {
  if (!sink || isCoded(encoding)) return undefined;
  const first = sink.count + 1;
  sink.add(encoding, bytes, present);
  return first;
}

const presentCodes = new ScratchInts();
const spreadCodes = new ScratchInts();
const rowOffsets = new ScratchInts();

function numbersFrom(first: number, count: number): Int32Array {
  const numbers = presentCodes.take(count);
  for (let i = 0; i < count; i++) numbers[i] = first + i;
  return numbers;
}

/** Reads a page's codes and converts them to start at 1. */
export function readCodes({ bytes, encoding, present }: DataPage, distinct: number): Int32Array {
  const end = bytes.bytes.length;
  const codes = presentCodes.take(present);
  if (present === 0) return codes;
  if (isCoded(encoding)) {
    const greatest = decodeHybrid(bytes, end, bytes.bytes[bytes.skip(1, end)]!, codes, 1);
    if (greatest >= distinct) throw new ParquetError(`a value is not among the ${distinct} of its dictionary`);
  } else if (encoding === Encoding.PLAIN) unpack(bytes, bytes.skip((present + 7) >> 3, end), 1, codes, 0, present, 1);
  else if (encoding === Encoding.RLE) {
    bytes.skip(4, end);
    decodeHybrid(bytes, end, 1, codes, 1);
  } else throw new ParquetError(`booleans in the encoding ${encoding} are not supported`);
  return codes;
}

function scatter(present: Int32Array, rows: Int32Array, codes: Codes): void {
  for (let i = 0; i < rows.length; i++) codes[rows[i]!] = present[i]!;
}

/**
 * Distributes codes over the elements that aren't null. It does so without branches, because nulls are unpredictable.
 */
export function spread(present: Int32Array, definition: Int32Array, maxDefinition: number): Int32Array {
  const length = definition.length;
  const codes = spreadCodes.take(length);
  if (present.length === 0) return codes.fill(0);
  const last = present.length - 1;
  let next = 0;
  for (let i = 0; i < length; i++) {
    const isNull = (definition[i]! - maxDefinition) >> 31; // -1 or 0
    codes[i] = ~isNull & present[next < last ? next : last]!;
    next += 1 + isNull;
  }
  return codes;
}

/** Decodes a column within one list, such as the buckets of histograms. It needs no levels of the whole chunk. */
function decodeLists({ leaf, pages, memory, distinct, sink, codeMax, total }: EncodedChunk): Elements {
  const offsets = rowOffsets.take(total + 1);
  const codes = identityCodes(codeMax, total, 0);
  const inList = leaf.lists[0]!.definition;
  let [rows, length] = [0, 0];
  for (let i = 0; i < pages.count; i++) {
    const page = pages.openPositions(i, memory);
    if (rows === 0 && page.count > 0 && page.rowStarts![0] !== 0) throw new ParquetError('a page begins within a row');
    const first = takeValues(page, sink);
    const present = first === undefined ? readCodes(page, distinct) : numbersFrom(first, page.present);
    rows = addRowStarts(page, inList, offsets, rows, length);
    const own = page.definition ? elementCodes(present, page.definition, inList, leaf.maxDefinition) : present;
    codes.set(own, length);
    length += own.length;
  }
  offsets[rows] = length;
  const lists = [new Uint32Array(offsets.subarray(0, rows + 1))];
  return { rows, length, lists, codes: length < total ? codes.slice(0, length) : codes };
}

/** Writes the first element of each row that begins in a page. Returns the number of rows so far. */
export function addRowStarts(
  page: DataPage,
  inList: number,
  offsets: Int32Array,
  rows: number,
  element: number,
): number {
  const { definition } = page;
  const starts = page.rowStarts!;
  // A row whose list is null or empty has one level, and no element.
  for (let i = 0, empty = 0; i < starts.length; i++) {
    offsets[rows + i] = element + starts[i]! - empty;
    if (definition !== undefined && definition[starts[i]!]! < inList) empty++;
  }
  return rows + starts.length;
}

/** The codes of a page's elements. A level below `inList` is a null or an empty list, and no element. */
function elementCodes(present: Int32Array, definition: Int32Array, inList: number, maxDefinition: number): Int32Array {
  const codes = spreadCodes.take(definition.length);
  let length = 0;
  for (let i = 0, next = 0; i < definition.length; i++)
    if (definition[i]! >= inList) codes[length++] = definition[i] === maxDefinition ? present[next++]! : 0;
  return codes.subarray(0, length);
}

const [chunkDefinitions, chunkRepetitions, chunkCodes] = [new ScratchInts(), new ScratchInts(), new ScratchInts()];

function decodeNested({ leaf, pages, memory, distinct, sink, codeMax, total }: EncodedChunk): Elements {
  const definition = chunkDefinitions.take(total).fill(leaf.maxDefinition);
  const repetition = chunkRepetitions.take(total);
  const present = chunkCodes.take(total);
  let [at, count] = [0, 0];
  for (let i = 0; i < pages.count; i++) {
    const page = pages.open(i, memory);
    if (page.definition) definition.set(page.definition, at);
    repetition.set(page.repetition!, at);
    const first = takeValues(page, sink);
    present.set(first === undefined ? readCodes(page, distinct) : numbersFrom(first, page.present), count);
    at += page.count;
    count += page.present;
  }
  return nest(leaf, definition, repetition, present, codeMax);
}

/** The codes 1 to 65,535. Copying them is faster than a loop that has to handle three types of arrays. */
const smallCodes = new Uint16Array(0xffff);
for (let i = 0; i < smallCodes.length; i++) smallCodes[i] = i + 1;

/** The smallest array type for codes up to `codeMax`, filled with 1, 2, 3 and so on up to `count`. */
export function identityCodes(codeMax: number, length: number, count = length): Codes {
  const codes = new (codeMax < 1 << 8 ? Uint8Array : codeMax < 1 << 16 ? Uint16Array : Uint32Array)(length);
  codes.set(smallCodes.subarray(0, count));
  for (let i = smallCodes.length; i < count; i++) codes[i] = i + 1;
  return codes;
}

/** Builds the lists. `present` has the codes of the elements that aren't null. */
export function nest(
  { lists: levels, maxDefinition }: SchemaLeaf,
  definition: Int32Array,
  repetition: Int32Array,
  present: Int32Array,
  codeMax: number,
): Elements {
  const depth = levels.length;
  const total = definition.length;
  if (total > 0 && repetition[0] !== 0) throw new ParquetError('a page begins within a row');
  const lists = levels.map(() => new Uint32Array(total + 1));
  const codes = spreadCodes.take(total);
  /** The number of rows, and of items at each level of lists. */
  const counts = new Int32Array(depth + 1);
  const least = Int32Array.of(...levels.map((level) => level.definition), maxDefinition);
  fillLists(definition, repetition, present, least, { lists, codes, counts });
  const length = counts[depth]!;
  const narrow = identityCodes(codeMax, length, 0);
  narrow.set(codes.subarray(0, length));
  return {
    rows: counts[0]!,
    length,
    lists: lists.map((offsets, level) => {
      offsets[counts[level]!] = counts[level + 1]!;
      return offsets.slice(0, counts[level]! + 1);
    }),
    codes: narrow,
  };
}

/** @param least the definition level from which each list has an item, and then that of a value */
function fillLists(
  definition: Int32Array,
  repetition: Int32Array,
  present: Int32Array,
  least: Int32Array,
  { lists, codes, counts }: { lists: readonly Uint32Array[]; codes: Int32Array; counts: Int32Array },
): void {
  const depth = lists.length;
  const outer = lists[0]!;
  const outermost = least[0]!;
  let [rows, items, next] = [0, 0, 0];
  for (let i = 0; i < definition.length; i++) {
    const defined = definition[i]!;
    const repeated = repetition[i]!;
    if (repeated === 0) outer[rows++] = items;
    if (defined < outermost) continue; // Most rows have no list at all.
    for (let level = repeated === 0 ? 1 : repeated; level <= depth && defined >= least[level - 1]!; level++) {
      if (level < depth) lists[level]![counts[level]!] = counts[level + 1]!;
      counts[level]!++;
    }
    if (defined >= least[depth - 1]!) codes[counts[depth]! - 1] = defined === least[depth] ? present[next++]! : 0;
    items = counts[1]!;
  }
  counts[0] = rows;
}
