// Limits on what transformations make. They run on the page's thread, and some multiply the rows that they get.
import type { DataFrame, Field } from '@grafana/data';
import type { Json } from '@signaldb/dashboards';
import { isTime, named } from './frames.ts';

const cellsMax = 20_000_000;
const joinedRowsMax = 1_000_000;
/** Finding the names of n columns or tables takes n × n steps. */
const columnsMax = 5000;

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((a, b) => a + b, 0);

function countsOf(values: readonly unknown[]): Map<unknown, number> {
  const counts = new Map<unknown, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}

/** A join of tables has each combination of the rows with one key. */
function joinedRows(frames: readonly DataFrame[], byField: unknown): number {
  const products = new Map<unknown, number>();
  for (const frame of frames) {
    const key = byField ? named(frame, byField) : (frame.fields.find(isTime) ?? frame.fields[0]);
    for (const [value, count] of countsOf(key?.values ?? [])) products.set(value, (products.get(value) ?? 1) * count);
  }
  return sum(products.values());
}

/** A merge compares the rows that agree in the shared columns. If all columns are shared, such rows become one. */
function mergedPairs(frames: readonly DataFrame[]): number {
  const names = countsOf(frames.flatMap(({ fields }) => [...new Set(fields.map(({ name }) => name))]));
  const isShared = ({ name }: Field) => names.get(name) === frames.length;
  if (frames.every(({ fields }) => fields.every(isShared)) || !frames[0]!.fields.some(isShared)) return 0;
  const keys = frames.flatMap(({ fields, length }) => {
    const shared = fields.filter(isShared).sort((a, b) => (a.name < b.name ? -1 : 1));
    return Array.from({ length }, (_, row) => shared.map(({ values }) => values[row]).join());
  });
  return sum([...countsOf(keys).values()].map((count) => (count * (count - 1)) / 2));
}

function refuse(id: string, limit: number, what: string): never {
  throw new RangeError(`The transformation "${id}" makes more than ${limit} ${what}. Select fewer series.`);
}

/** @throws RangeError if a transformation would take too long for these frames */
export function checkInput(id: string, frames: readonly DataFrame[], options: Json): void {
  const joinsTables = ['joinByField', 'seriesToColumns'].includes(id) && /^(outerTabular|inner)$/.test(options.mode);
  if (joinsTables && joinedRows(frames, options.byField) > joinedRowsMax) refuse(id, joinedRowsMax, 'rows');
  if (id === 'merge' && mergedPairs(frames) > cellsMax) refuse(id, cellsMax, 'comparisons');
  if (id !== 'groupingToMatrix' || frames.length !== 1) return;
  const distinct = (name: unknown) => new Set(named(frames[0]!, name || 'Time')?.values).size;
  if (distinct(options.columnField) * distinct(options.rowField) > cellsMax) refuse(id, cellsMax, 'cells');
}

/** @throws RangeError if a transformation has made too much for the next one, or for its panel */
export function checkOutput(id: string, input: readonly DataFrame[], output: readonly DataFrame[]): void {
  if (sum(output.map(({ length, fields }) => length * fields.length)) > cellsMax) refuse(id, cellsMax, 'cells');
  if (output.some(({ fields }) => fields.length > columnsMax + 1)) refuse(id, columnsMax, 'columns');
  if (output.length > Math.max(input.length, columnsMax)) refuse(id, columnsMax, 'tables');
}

/** @throws RangeError if a table of this many cells is too large to be made */
export function checkCells(count: number): void {
  if (count > cellsMax)
    throw new RangeError(`A transformation makes more than ${cellsMax} cells. Select fewer series.`);
}
