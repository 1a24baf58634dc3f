// Reads the codes of a column page by page, without an array for all rows. Most attributes are missing in most rows, so
// the time follows the number of values.
import { openDataPage, ParquetError, ScratchInts } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column, EncodedPages } from './column.ts';
import { elementsMax, readCodes, valuesInPages } from './elements.ts';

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

const hasOnlyCodes = ({ leaf, data }: EncodedPages): boolean =>
  leaf.maxDefinition <= 1 && leaf.maxRepetition === 0 && (leaf.type?.kind === 'bool' || valuesInPages(data) === 0);

function visitPages({ leaf, codec, data, firstRows, rows }: EncodedPages, distinct: number, visit: CodesVisitor): void {
  const levels = { maxDefinition: leaf.maxDefinition, maxRepetition: 0, wantsValueRows: leaf.maxDefinition === 1 };
  try {
    if (firstRows.at(-1) !== rows || rows > elementsMax)
      throw new ParquetError(`it has ${firstRows.at(-1)} rows instead of ${rows}`);
    for (const [i, placed] of data.entries()) {
      const page = openDataPage(placed, codec, levels, false);
      visit(readCodes(page, distinct), firstRows[i]!, page.valueRows);
    }
  } catch (error) {
    throw errorInColumn(leaf, error);
  }
}
