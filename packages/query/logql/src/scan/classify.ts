// Divides lines into classes for which a pipeline has the same result, apart from the number that `unwrap` takes.

import { ByteCache } from '../pipeline/byte-cache.ts';
import { converter } from '../pipeline/label-filter.ts';
import { secondsOf } from '../values/units.ts';
import { knownParsers, type Measure, measuresOf, type Usage } from './fields.ts';
import { RegexpSigner } from './regexp-signer.ts';
import { noId } from './signature-table.ts';
import { KernelSigner, type StoredLines } from './signer.ts';

/** A code for each line, from 0 to `count`. */
interface Codes {
  readonly codes: Uint16Array | Uint32Array;
  readonly count: number;
  /** For each code, a number that has the same meaning in all calls, or `noId`. */
  readonly ids: Int32Array;
}

/** The classes of some lines. */
export interface LineClasses {
  readonly length: number;
  /** Lines with equal codes in all of these, and with equal stored labels, are in one class. */
  readonly columns: readonly Codes[];
  /** For each line, the value of its sample if the parser sets the label of `unwrap`, or NaN. Otherwise a class has one value. */
  readonly values: Float64Array | undefined;
}

/** Classifies the first of some rows: at least one, and at most a few thousand. Undefined if that wouldn't pay. */
export type Classify = (lines: StoredLines, rows: Uint32Array) => LineClasses | undefined;

/** If more than half of this many lines are in a class of their own without an id, the next calls classify nothing. */
const judgedLinesMin = 512;
const skippedCalls = 15;

/** Each parser has its own tables of ids. */
const parsersMax = 3;

/** Undefined if the pipeline has to run on each line. */
export function compileClassifier(usage: Usage): Classify | undefined {
  const { stages, wanted, unwrap } = usage;
  const parsers = knownParsers(stages);
  if (!wanted || parsers.length === 0 || parsers.length > parsersMax) return undefined;
  // Of several parsers, any may give a number, so it is part of their signatures.
  const wished = parsers.length === 1 ? measuresOf(usage) : [];
  const signers = parsers.map((parser) =>
    parser.type === 'regexp' ? RegexpSigner.of(parser.regexp, wanted) : KernelSigner.of(parser, wanted, wished),
  );
  if (!signers.every((signer) => signer !== undefined)) return undefined;
  const { measures } = signers[0]!;
  const readers = measures.map(numberReader);
  let toSkip = 0;
  return (lines, all) => {
    if (toSkip-- > 0) return undefined;
    let rows = all;
    const columns: Codes[] = [];
    let values: Float64Array | undefined;
    for (const signer of signers) {
      const { codes, ids, ranges, bytes } = signer.sign(lines, rows);
      if (codes.length === 0) return { length: 1, columns: [unsigned], values: undefined };
      rows = rows.subarray(0, codes.length);
      if (codes.length >= judgedLinesMin && 2 * countWithoutId(ids) > codes.length) toSkip = skippedCalls;
      columns.push({ codes: codes.slice(), count: ids.length - 1, ids });
      for (const [i, { label, unit, thresholds }] of measures.entries()) {
        const numbers = readNumbers(bytes, ranges[i]!, readers[i]!);
        columns.push(classesOf(numbers, ranges[i]!, thresholds));
        if (label === unwrap?.name) values = unit === 'duration' ? numbers.map(secondsOf) : numbers;
      }
    }
    return { length: rows.length, columns, values };
  };
}

const unsigned: Codes = { codes: Uint16Array.of(0), count: 0, ids: Int32Array.of(noId) };

function countWithoutId(ids: Int32Array): number {
  let count = 0;
  for (let code = 1; code < ids.length; code++) if (ids[code] === noId) count++;
  return count;
}

/** Returns NaN if the bytes aren't a number of the unit. */
type ReadNumber = (bytes: Buffer, start: number, end: number) => number;

function numberReader({ unit }: Measure): ReadNumber {
  const convert = converter(unit);
  const known = new ByteCache<number>();
  const read: ReadNumber = (bytes, start, end) => {
    const cached = known.get(0, bytes, start, end);
    if (cached !== undefined) return cached;
    const text = bytes.toString('utf8', start, end);
    // Parsers change escapes and invalid characters, and may skip an empty value.
    const value = text === '' || /[\\\ufffd]/.test(text) ? undefined : convert(text);
    return known.put(typeof value === 'number' ? value : Number.NaN);
  };
  if (unit !== 'number') return read;
  return (bytes, start, end) => {
    const value = readDecimal(bytes, start, end);
    return value >= 0 ? value : read(bytes, start, end);
  };
}

/** With at most 15 digits, the integer and the power of ten are exact, so their quotient is rounded correctly. */
const digitsMax = 15;
const powersOfTen = Float64Array.from({ length: digitsMax + 1 }, (_, exponent) => Number(`1e${exponent}`));

/** The value of a few digits with an optional point between them, or -1. */
function readDecimal(bytes: Buffer, start: number, end: number): number {
  if (end === start || end - start > digitsMax) return -1;
  let integer = 0;
  let point = end - 1;
  for (let at = start; at < end; at++) {
    const digit = bytes[at]! - 0x30;
    if (digit >= 0 && digit <= 9) integer = integer * 10 + digit;
    else if (bytes[at] === 0x2e && at > start && at < point && point === end - 1) point = at;
    else return -1;
  }
  return integer / powersOfTen[end - 1 - point]!;
}

function readNumbers(bytes: Buffer, ranges: Int32Array, read: ReadNumber): Float64Array {
  const numbers = new Float64Array(ranges.length / 2).fill(Number.NaN);
  for (let i = 0; i < numbers.length; i++)
    if (ranges[2 * i] !== 0) numbers[i] = read(bytes, ranges[2 * i]!, ranges[2 * i + 1]!);
  return numbers;
}

/** Numbers have the same code if they compare alike with each threshold. A line with an invalid one has its own code. */
function classesOf(numbers: Float64Array, ranges: Int32Array, thresholds: readonly number[]): Codes {
  const codes = new Uint32Array(numbers.length);
  let count = 2 * thresholds.length;
  for (let i = 0; i < numbers.length; i++) {
    const value = numbers[i]!;
    if (Number.isNaN(value) && ranges[2 * i] !== 0) codes[i] = ++count;
    else
      for (let k = 0; k < thresholds.length; k++)
        codes[i]! += Number(value >= thresholds[k]!) + Number(value > thresholds[k]!);
  }
  return {
    codes,
    count,
    ids: new Int32Array(count + 1).map((_, code) => (code > 2 * thresholds.length ? noId : code)),
  };
}
