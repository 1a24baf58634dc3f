// Reads a column as stretches of equal values. For the labels of a sorted file, that costs nothing for each row.
import { decodeStretches, hasCodedStretches, isFlat, ParquetError, Stretches } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column } from './column.ts';

/**
 * The stretches of a column, whose values are its codes. Undefined unless it is an undecoded column of a file, outside
 * of lists, with a dictionary for all its values. Throws ParquetError.
 */
export function stretchesOf(column: Column): Stretches | undefined {
  const pages = column.encodedPages?.();
  if (!pages || !isFlat(pages.leaf) || !pages.data.every(({ header }) => hasCodedStretches(header))) return undefined;
  const { leaf, codec, data } = pages;
  const distinct = column.values.count;
  const all = new Stretches();
  try {
    for (const page of data) {
      const { values, ends, count } = decodeStretches(page, codec, leaf).stretches;
      for (let i = 0, from = 0; i < count; from = ends[i++]!) {
        if (values[i]! >= distinct) throw new ParquetError(`a value is not among the ${distinct} of its dictionary`);
        all.add(values[i]! + 1, ends[i]! - from);
      }
    }
    if (all.rows !== column.length) throw new ParquetError(`it has ${all.rows} rows instead of ${column.length}`);
  } catch (error) {
    throw errorInColumn(leaf, error);
  }
  return all;
}
