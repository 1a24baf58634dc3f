// The values of one label for the rows of a row group, and the ways to combine such columns.

import type { Codes } from '@signaldb/columns';
import { isSameText, type TextValues } from '@signaldb/query-kit';

/** The values of a label. Several codes may have the same text, and a code may belong to no row. */
export interface LabelColumn {
  /** A code for each row. It is 0 if the row lacks the label or has it with an empty value. */
  readonly codes: Codes;
  /** The greatest code. */
  readonly count: number;
  /** The text of a code, which is empty for 0. It is decoded with every call. */
  text(code: number): string;
  /** The texts as bytes, by the same codes, if they are stored so. */
  readonly values?: TextValues | undefined;
}

/** Values by name, sorted by name. */
export type LabelSet = ReadonlyMap<string, string>;

/** A string that is equal for equal streams. */
export const streamKey = (stream: LabelSet): string => JSON.stringify([...stream]);

/** An array for the codes of `rows` rows, up to `count`. */
export function newCodes(rows: number, count: number): Codes {
  if (count < 0x100) return new Uint8Array(rows);
  return count < 0x1_0000 ? new Uint16Array(rows) : new Uint32Array(rows);
}

/** Whether a row lacks the label. A search of bytes is much faster than `includes`. */
export const hasZero = (codes: Codes): boolean =>
  (codes instanceof Uint8Array ? Buffer.from(codes.buffer, codes.byteOffset, codes.length) : codes).includes(0);

/** @param texts by code; the first one is empty */
export const columnOfTexts = (codes: Codes, texts: readonly string[]): LabelColumn => ({
  codes,
  count: texts.length - 1,
  text: (code) => texts[code]!,
});

/** The column without the values of the rows for which `keeps` is false. */
export function where(column: LabelColumn, keeps: (row: number) => boolean): LabelColumn {
  const codes = column.codes.slice();
  for (let row = 0; row < codes.length; row++) if (codes[row] !== 0 && !keeps(row)) codes[row] = 0;
  return { ...column, codes };
}

/** For each row, the value of the first column that has one. */
export function firstOf(candidates: readonly (LabelColumn | undefined)[]): LabelColumn | undefined {
  const columns = candidates.filter((column) => column !== undefined);
  const [first] = columns;
  if (first === undefined || columns.length === 1 || !hasZero(first.codes)) return first;
  const count = columns.reduce((sum, column) => sum + column.count, 0);
  const codes = newCodes(first.codes.length, count);
  let base = 0;
  for (const { codes: own, count } of columns) {
    for (let row = 0; row < codes.length; row++) if (codes[row] === 0 && own[row] !== 0) codes[row] = base + own[row]!;
    base += count;
  }
  const text = (code: number): string => {
    let rest = code;
    for (const column of columns) {
      if (rest <= column.count) return column.text(rest);
      rest -= column.count;
    }
    return '';
  };
  return { codes, count, text };
}

/** Numbers texts from 1, in the order in which they come. The empty text is 0. */
export class TextNumbers {
  readonly texts: string[] = [''];
  readonly #numbers = new Map([['', 0]]);

  numberOf(text: string): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.texts.push(text) - 1;
      this.#numbers.set(text, number);
    }
    return number;
  }
}

/** The approximate memory of strings. */
export const bytesOfTexts = (texts: readonly string[]): number =>
  texts.reduce((sum, text) => sum + 32 + text.length, 0);

/** The same column with one code for each text that a row has, and its memory. */
export function distinct(column: LabelColumn): { value: LabelColumn; bytes: number } {
  const { codes, values } = column;
  const numbers = new TextNumbers();
  const numberOfCode = new Uint32Array(column.count + 1);
  let last = 0;
  for (let row = 0; row < codes.length; row++) {
    const code = codes[row]!;
    if (code === 0 || numberOfCode[code] !== 0) continue;
    // In a batch every row has a code of its own, and neighbours mostly have the same value.
    const isRepeated = values !== undefined && last !== 0 && isSameText(values, code, values, last);
    numberOfCode[code] = isRepeated ? numberOfCode[last]! : numbers.numberOf(column.text(code));
    last = code;
  }
  const renumbered = newCodes(codes.length, numbers.texts.length);
  for (let row = 0; row < codes.length; row++) renumbered[row] = numberOfCode[codes[row]!]!;
  const { texts } = numbers;
  return { value: columnOfTexts(renumbered, texts), bytes: renumbered.byteLength + bytesOfTexts(texts) };
}
