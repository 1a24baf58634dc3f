// Gives lines the same code if a parser would find the same values in them for the fields that a query uses. The pipeline
// then runs on one line for each code. It stays the only definition of the stages: a line that the kernel isn't sure
// about gets a code of its own.

import { type Field, fieldsOf, type Measure, type Parser } from './fields.ts';
import type { Kernel } from './kernel.ts';
import { encodeNeedle, loadKernel } from './kernel.ts';
import { noId, SignatureTable } from './signature-table.ts';

type KernelParser = Exclude<Parser, { type: 'regexp' }>;

/** The line of row r is `bytes` from `starts[codes[r]]` to `ends[codes[r]]`. */
export interface StoredLines {
  readonly codes: ArrayLike<number>;
  readonly values: { readonly bytes: Buffer; readonly starts: Uint32Array; readonly ends: Uint32Array };
}

/** What the kernel is told about a parser. */
interface Setup {
  /** A key and a role for each field. */
  readonly fields: Int32Array;
  readonly measures: readonly Measure[];
  readonly lastBytes?: Uint8Array;
  readonly needles?: Uint8Array;
}

const parserNumbers = { json: 0, logfmt: 1, pattern: 2, search: 3, field: 3 };
const isAlphanumeric = (byte: number): boolean => /[a-z\d]/i.test(String.fromCharCode(byte));

function setupOfKeys(kernel: Kernel, all: readonly Field[], wished: readonly Measure[]): Setup {
  const hashOf = (path: readonly string[]) =>
    kernel.hashOfKey(0, kernel.textAt, kernel.textAt + kernel.bytes.write(path.join(''), kernel.textAt, 1 << 16)) | 0;
  const fields = all.map((field) => ({
    ...field,
    hash: hashOf(field.path),
    // An object without letters in its key adds none to the names of its fields.
    parents: field.path.map((_, length) => hashOf(field.path.slice(0, length))),
  }));
  const isAlone = ({ label, hash, parents, isWithin }: (typeof fields)[number]) =>
    !isWithin &&
    fields.every(
      (other) =>
        (other.hash !== hash || other.label === label) &&
        !parents.includes(other.hash) &&
        !other.parents.includes(hash),
    );
  const measures = wished
    .filter(({ label }) => fields.every((field) => field.label !== label || isAlone(field)))
    .slice(0, kernel.measuresMax);
  const roles = new Map(fields.flatMap(({ parents }) => parents.map((hash) => [hash, kernel.parent])));
  for (const { label, hash } of fields) roles.set(hash, roleOf(kernel, measures, label));
  const lastBytes = new Uint8Array(256).map((_, byte) => Number(!isAlphanumeric(byte)));
  for (const key of all.flatMap(({ path }) => path)) lastBytes[Buffer.from(key).findLast(isAlphanumeric) ?? 0] = 1;
  return { fields: Int32Array.from([...roles].flat()), measures, lastBytes };
}

function roleOf({ plain }: Kernel, measures: readonly Measure[], label: string): number {
  const number = measures.findIndex((measure) => measure.label === label);
  return number < 0 ? plain : number;
}

function setupOf(
  kernel: Kernel,
  parser: KernelParser,
  wished: readonly Measure[],
  wanted: ReadonlySet<string>,
): Setup | undefined {
  if (parser.type !== 'pattern') {
    const fields = fieldsOf(parser, wanted);
    const keys = fields.reduce((sum, { path }) => sum + path.length, 0);
    return keys > 4 * kernel.fieldsMax ? undefined : setupOfKeys(kernel, fields, wished);
  }
  const captures = ['_', ...parser.pattern.captures];
  const isUsed = (name: string) => name !== '_' && wanted.has(name);
  const literals = parser.pattern.literals
    .slice(0, Math.max(0, captures.findLastIndex(isUsed)) + 1)
    .map((literal) => Buffer.from(literal));
  if (literals.some(({ length }) => length > kernel.needleBytesMax)) return undefined;
  const measures = wished.slice(0, kernel.measuresMax);
  const roles = captures.map((name) => (isUsed(name) ? roleOf(kernel, measures, name) : kernel.unused));
  return {
    fields: Int32Array.from(literals.flatMap(({ length }, i) => [length, roles[i]!])),
    measures,
    needles: Buffer.concat(literals.map((literal) => encodeNeedle(kernel, literal))),
  };
}

/** The codes of some lines. The arrays are views of the kernel's memory, and valid until its next use. */
export interface Signed {
  /** The code of each line. Codes start at 1. */
  readonly codes: Uint16Array;
  /** For each code, a number that its signature has in all calls, or `noId`. */
  readonly ids: Int32Array;
  /** For each measure: where its value starts and ends in `bytes` for each line. Both are 0 if a line has none. */
  readonly ranges: readonly Int32Array[];
  readonly bytes: Buffer;
}

export interface Signer {
  readonly measures: readonly Measure[];
  /** Signs some of the first rows. These are none if the first line is too long. */
  sign(lines: StoredLines, rows: Uint32Array): Signed;
}

export class KernelSigner implements Signer {
  readonly measures: readonly Measure[];
  readonly #signatures = new SignatureTable();
  readonly #kernel: Kernel;
  readonly #parser: number;
  readonly #setup: Setup;

  private constructor(kernel: Kernel, parser: KernelParser, setup: Setup) {
    this.measures = setup.measures;
    this.#kernel = kernel;
    this.#parser = parserNumbers[parser.type];
    this.#setup = setup;
  }

  /** Creates a signer, or returns undefined if the kernel can't do the work. The signer may omit some of the measures. */
  static of(parser: KernelParser, wanted: ReadonlySet<string>, measures: readonly Measure[]): Signer | undefined {
    const kernel = loadKernel();
    const setup = kernel && setupOf(kernel, parser, measures, wanted);
    return setup && setup.fields.length <= 2 * kernel.fieldsMax ? new KernelSigner(kernel, parser, setup) : undefined;
  }

  sign(lines: StoredLines, rows: Uint32Array): Signed {
    const { bytes, words, fieldsAt, lastBytesAt, needlesAt, measuresAt, codesAt, linesMax, signLines } = this.#kernel;
    const { fields, lastBytes, needles } = this.#setup;
    words.set(fields, fieldsAt / 4);
    if (lastBytes) bytes.set(lastBytes, lastBytesAt);
    if (needles) bytes.set(needles, needlesAt);
    const length = this.#copyLines(lines, rows);
    const ranges = this.measures.map((_, i) =>
      new Int32Array(bytes.buffer, measuresAt + 8 * linesMax * i, 2 * length).fill(0),
    );
    const count = signLines(this.#parser, fields.length / 2, length);
    return { codes: new Uint16Array(bytes.buffer, codesAt, length), ids: this.#idsOf(count), ranges, bytes };
  }

  #idsOf(count: number): Int32Array {
    const { words, entriesAt } = this.#kernel;
    const ids = new Int32Array(count + 1).fill(noId);
    for (let code = 1; code <= count; code++) {
      const entry = (entriesAt >> 2) + 4 * code;
      const from = words[entry]! >> 2;
      // Each part begins with its length, so the zeros that fill the last word can't make two signatures equal.
      const to = from + ((words[entry + 1]! + 3) >> 2);
      if (from !== 0) ids[code] = this.#signatures.idOf(words[entry + 2]!, words, from, to);
    }
    return ids;
  }

  /** Lines that follow each other closely are copied together. Returns the number of lines. */
  #copyLines({ codes, values: { bytes, starts, ends } }: StoredLines, rows: Uint32Array): number {
    const { bytes: memory, words, textAt, textBytesMax, linesAt, linesMax } = this.#kernel;
    const count = Math.min(rows.length, linesMax);
    // The bytes from `from` to `to` have yet to be copied to `target`.
    let [from, to, target, line] = [0, 0, textAt, 0];
    for (let at = linesAt >> 2; line < count; line++, at += 2) {
      const start = starts[codes[rows[line]!]!]! | 0;
      const end = ends[codes[rows[line]!]!]! | 0;
      if (start < from || start > to + gapBytesMax) {
        target += bytes.copy(memory, target, from, to);
        from = to = start;
      }
      if (target + end - from > textAt + textBytesMax) break;
      if (end > to) to = end;
      words[at] = target + start - from;
      words[at + 1] = target + end - from;
    }
    bytes.copy(memory, target, from, to);
    return line;
  }
}

/** Copying this many bytes takes about as long as a further call. */
const gapBytesMax = 1024;
