import { recordBatchOf } from '@signaldb/flight';
import type { UserColumns } from '@signaldb/iceberg';
import type { Data, Field, RecordBatch } from 'apache-arrow';
import { ByteBudget } from './byte-budget.ts';
import { converterOf } from './column-converter.ts';
import type { Convert } from './convert.ts';
import { MisfitError } from './misfit-error.ts';
import { changeColumn, readChanges, withDeleted } from './row-changes.ts';
import { assertStorable } from './storable-values.ts';

/** The table that a batch is written to. */
interface FittingTable {
  readonly columns: UserColumns;
  /** The primary key of a table in which a later row replaces an earlier one. */
  readonly keys?: readonly string[] | undefined;
}

/**
 * Converts a batch to the form in the write-ahead log: it has exactly the columns of the table. For a primary-key
 * table, an additional column says which rows were deleted. Throws a MisfitError that names the column.
 */
export function fitRows(batch: RecordBatch, { columns, keys }: FittingTable): RecordBatch {
  if (keys === undefined) return fitBatch(batch, columns);
  const { batch: rows, deleted } = readChanges(batch);
  return withDeleted(fitBatch(rows, columns, { names: new Set(keys), deleted }), deleted);
}

interface Keys {
  readonly names: ReadonlySet<string>;
  /** Deleted rows need no columns except the key. One byte per row, which is 1 for these. */
  readonly deleted: Uint8Array | undefined;
}

/**
 * Converts a batch to exactly the columns in which the table is stored. Columns are matched by name (like SQL, also in
 * another case), and put into the table's order and types if each value can be converted exactly. Missing nullable
 * columns become null. Columns that need no change aren't copied. Throws a MisfitError that names the column.
 */
export function fitBatch(batch: RecordBatch, { shown, stored }: UserColumns, keys?: Keys): RecordBatch {
  const given = columnPlaces(batch, shown.fields);
  const budget = new ByteBudget();
  const columns = stored.fields.map((field, i) => {
    const place = given.get(i);
    const data = place === undefined ? undefined : batch.data.children[place]!;
    const fitted = data && fitterOf(batch.schema.fields[place!]!, shown.fields[i]!, field)(data, budget);
    if (!field.nullable) expectNoNulls(field.name, fitted, batch.numRows, keys);
    return fitted ?? budget.nulls(field.type, batch.numRows);
  });
  return recordBatchOf(stored, columns, batch.numRows);
}

/** For each column of the table, the column of the batch. */
function columnPlaces(batch: RecordBatch, fields: readonly Field[]): Map<number, number> {
  const exact = new Map(fields.map((field, i) => [field.name, i]));
  const folded = new Map(fields.map((field, i) => [field.name.toLowerCase(), i]));
  const places = new Map<number, number>();
  batch.schema.fields.forEach(({ name }, place) => {
    const column = exact.get(name) ?? folded.get(name.toLowerCase());
    if (column === undefined) throw new MisfitError(unknownColumn(name));
    if (places.has(column)) throw new MisfitError(`two columns of the batch are named "${fields[column]!.name}"`);
    places.set(column, place);
  });
  return places;
}

const unknownColumn = (name: string): string =>
  name === changeColumn
    ? `the table has no column "${name}": only primary-key tables take changes (create it with "table_type": "primary_key")`
    : `the table has no column "${name}"`;

function expectNoNulls(name: string, data: Data | undefined, rows: number, keys: Keys | undefined): void {
  if (data?.nullCount === 0) return;
  const isKey = keys?.names.has(name) === true;
  const isFree = (row: number) => !isKey && keys?.deleted?.[row] === 1;
  let nulls = 0;
  for (let row = 0; row < rows; row++) if (data?.getValid(row) !== true && !isFree(row)) nulls++;
  if (nulls === 0) return;
  const rule = isKey
    ? `column "${name}" is part of the primary key and may not be null`
    : `column "${name}" may not be null`;
  throw new MisfitError(
    data === undefined ? `${rule}, and the batch lacks it` : `${rule}, and ${nulls} of its values are`,
  );
}

/** By the columns of tables and of the batches for them. Finding a conversion takes longer than converting a few rows. */
const fitters = new WeakMap<Field, WeakMap<Field, Convert>>();

/** Converts a column of a batch to the form in which the table stores it. @throws MisfitError if that isn't possible */
function fitterOf(from: Field, shown: Field, stored: Field): Convert {
  const known = fitters.get(stored) ?? new WeakMap<Field, Convert>();
  fitters.set(stored, known);
  let fitter = known.get(from);
  if (!fitter) {
    const { name } = stored;
    const widen = converterOf(from, shown, { column: name, purpose: 'accept' });
    if (widen === undefined)
      throw new MisfitError(`column "${name}" is ${from.type}, the table has ${shown.type}: cast it`);
    const store = converterOf(shown, stored, { column: name, purpose: 'store' })!;
    fitter = (data, budget) => {
      const widened = widen(data, budget);
      assertStorable(widened, shown, name);
      return store(widened, budget);
    };
    known.set(from, fitter);
  }
  return fitter;
}
