// Reads the codes of a column page by page, without an array for all rows. Most attributes are missing in most rows, so
// the time follows the number of values.
import { isFlat, ScratchInts } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column, EncodedPages } from './column.ts';
import { readCodes } from './elements.ts';

/**
 * Receives some rows. `codes[i]` belongs to the row `from + rows[i]`, or `from + i` without `rows`. Rows that are null are
 * left out or have the code 0. The arrays are valid only during the call, in which no column may be decoded.
 */
export type CodesVisitor = (codes: Int32Array, from: number, rows: Int32Array | undefined) => void;

/** The rows of a column that isn't within a list. */
export type CodedRows = Pick<Column, 'codes' | 'encodedPages'> & { readonly values: { readonly count: number } };

/** Codes have one of three array types. Loops that see only one type are several times faster. */
const wideCodes = new ScratchInts();

/** Visits all rows in ascending order. A column of a file with a dictionary stays encoded. @throws ParquetError */
export function visitCodes(column: CodedRows, visit: CodesVisitor): void {
  const { count } = column.values;
  const pages = column.encodedPages?.();
  if (pages && hasOnlyCodes(pages)) {
    visitPages(pages, count, visit);
    return;
  }
  const codes = wideCodes.take(column.codes.length);
  codes.set(column.codes);
  visit(codes, 0, undefined);
}

const hasOnlyCodes = ({ leaf, uncodedLevels }: EncodedPages): boolean =>
  isFlat(leaf) && (leaf.type?.kind === 'bool' || uncodedLevels === 0);

function visitPages(pages: EncodedPages, distinct: number, visit: CodesVisitor): void {
  try {
    for (let i = 0; i < pages.count; i++) {
      const page = pages.openPositions(i, 'scratch');
      visit(readCodes(page, distinct), pages.firstRow(i), page.valueRows);
    }
  } catch (error) {
    throw errorInColumn(pages, error);
  }
}
