// The summary of a file of spans. docs/formats/span-summary.md describes it.

import type { RowGroup } from '@signaldb/columns';
import { nsPerSecond } from '@signaldb/query-kit/time';
import type { SideFileFormat } from '@signaldb/side-files';

/** The column that says how many spans a row stands for, second by second. */
export const countsPath = 'counts';
/** The column with the number of the data file's row group. */
export const rowGroupPath = 'row_group';

/** The column with the number of the grouping set. */
export const groupingPath = 'division';

/** The grouping sets: what a summary groups by besides service, kind, status and having a parent. */
export const groupings = ['name', 'duration'] as const;

/** The summaries of a row group. One with too many rows is missing. */
export type Summaries = Partial<Record<(typeof groupings)[number], RowGroup>>;

/** Smaller files are scanned as fast as their summary is fetched, so they have none. */
export const summarizedRowsMin = 20_000;

/** The first whole second that isn't before a time. Steps include their end, so all spans of a second share their step. */
export const secondOf = (ns: bigint): bigint => ns / nsPerSecond + (ns % nsPerSecond > 0n ? 1n : 0n);

export const summaryFormat: SideFileFormat = { title: 'span summary', magic: 'SDBS', version: 1 };

/** Writes whole numbers from 0 as text: five bits in each character, lowest first. Characters from @ on continue a number. */
export function numbersText(numbers: readonly number[]): string {
  let text = '';
  for (let number of numbers) {
    for (; number >= 32; number = Math.floor(number / 32)) text += String.fromCharCode(0x40 + (number % 32));
    text += String.fromCharCode(0x20 + number);
  }
  return text;
}

/** Reads the numbers of a text to `numbers`, from `at` on. There are at most as many as characters. Returns their end. */
export function readNumbers(text: Uint8Array, numbers: Float64Array | Int32Array, at: number): number {
  let number = 0;
  let unit = 1;
  for (let i = 0; i < text.length; i++) {
    number += (text[i]! & 31) * unit;
    unit *= 32;
    if (text[i]! >= 0x40) continue;
    numbers[at++] = number;
    number = 0;
    unit = 1;
  }
  return at;
}
