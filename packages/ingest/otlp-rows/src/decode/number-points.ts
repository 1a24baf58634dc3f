import type { WordsColumn } from '../columns/words.ts';
import { NumberColumns } from './number-columns.ts';
import { PointDecoder } from './point-decoder.ts';
import type { TableBuilder } from './table-builder.ts';

/** Decodes NumberDataPoints: the points of gauges and sums. */
export function numberPoints(table: TableBuilder): PointDecoder {
  const number = new NumberColumns(table.column('value') as WordsColumn, table.column('value_int') as WordsColumn);
  return new PointDecoder(table, {
    exemplars: 0x2a,
    attributes: 0x3a,
    flags: 0x40,
    others: {
      33: (wire, row, end) => number.setDouble(row, wire, end), // as_double
      49: (wire, row, end) => number.setInteger(row, wire, end), // as_int
    },
  });
}
