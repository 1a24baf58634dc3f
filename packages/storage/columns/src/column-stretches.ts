// Reads a column as stretches of equal values. For the labels of a sorted file, that costs nothing for each row.
import { hasCodedStretches, isFlat, ParquetError, Stretches } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column } from './column.ts';

/**
 * The stretches of a column, whose values are its codes. Undefined unless it is an undecoded column of a file, outside
 * of lists, with a dictionary for all its values. Throws ParquetError.
 */
export function stretchesOf(column: Column): Stretches | undefined {
  const pages = column.encodedPages?.();
  if (!pages || !isFlat(pages.leaf) || !pages.every(hasCodedStretches)) return undefined;
  const distinct = column.values.count;
  const all = new Stretches();
  try {
    for (let page = 0; page < pages.count; page++) {
      const { values, ends, count } = pages.openStretches(page).stretches;
      for (let i = 0, from = 0; i < count; from = ends[i++]!) {
        if (values[i]! >= distinct) throw new ParquetError(`a value is not among the ${distinct} of its dictionary`);
        all.add(values[i]! + 1, ends[i]! - from);
      }
    }
  } catch (error) {
    throw errorInColumn(pages, error);
  }
  return all;
}
