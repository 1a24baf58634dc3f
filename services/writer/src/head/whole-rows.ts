// Points joined with the definitions of their series, for the rare steps that need rows with all their columns.
import { batchOf, hourOf, type OpenGeneration } from '@signaldb/metric-engine/head';
import { conformBatch, planColumns } from '@signaldb/otlp-rows';
import { hourColumn, seriesColumn } from '@signaldb/tables';
import { type Data, makeData, type RecordBatch, type Schema, type Timestamp } from 'apache-arrow';

const microsecondsPerHour = 3_600_000_000n;
/** Further attributes go to the overflow columns. */
const attributeColumnsMax = 1000;

/** The hour of all rows, or that of each. */
type Hours = number | readonly number[];

function hoursColumn(baseSchema: Schema, hours: Hours, length: number): Data {
  const { type } = baseSchema.fields.find(({ name }) => name === hourColumn)!;
  const startOf = (hour: number): bigint => BigInt(hour) * microsecondsPerHour;
  const data =
    typeof hours === 'number' ? new BigInt64Array(length).fill(startOf(hours)) : BigInt64Array.from(hours, startOf);
  return makeData({ type: type as Timestamp, length, nullCount: 0, data } as never);
}

/** Adds the column `hour` to a batch. */
export const withHours = (batch: RecordBatch, baseSchema: Schema, hours: Hours): RecordBatch =>
  batchOf(
    [...batch.schema.fields, baseSchema.fields.find(({ name }) => name === hourColumn)!],
    [...batch.data.children, hoursColumn(baseSchema, hours, batch.numRows)],
    batch.numRows,
  );

/**
 * The rows of a generation's first batches, in their order and with one schema.
 * @param first the number of the generation's rows before these batches
 */
export function wholeRows(generation: OpenGeneration, batches: readonly RecordBatch[], first: number): RecordBatch[] {
  const { definitions, table } = generation.series;
  const ids = Int32Array.from(batches.flatMap((batch) => [...(batch.getChild(seriesColumn)!.toArray() as Int32Array)]));
  let next = first;
  const joined = definitions.batchesOf(ids).map((series) => {
    const positions = new Int32Array(series.numRows).map((_, row) => next + row);
    next += series.numRows;
    const points = generation.pointsAt(positions);
    const fields = [...series.schema.fields, ...points.schema.fields];
    const hours = Array.from(positions, (position) => hourOf(generation.timeMsAt(position)));
    const batch = batchOf(fields, [...series.data.children, ...points.data.children], series.numRows);
    return withHours(batch, table.baseSchema, hours);
  });
  const schema = joined.reduce(
    (planned, batch) => planColumns(planned, batch.schema, { attributeColumnsMax }).schema,
    table.baseSchema,
  );
  return joined.map((batch) => conformBatch(batch, schema));
}

const pieceRowsMax = 65_536;

/** Divides a generation's batches into pieces whose whole rows fit into memory. */
export function* piecesOf<T>(
  all: readonly T[],
  batchOf: (item: T) => RecordBatch,
): Generator<{ readonly items: readonly T[]; readonly firstRow: number }> {
  for (let from = 0, to = 0, firstRow = 0; from < all.length; from = to) {
    let rows = 0;
    while (to < all.length && rows < pieceRowsMax) rows += batchOf(all[to++]!).numRows;
    yield { items: all.slice(from, to), firstRow };
    firstRow += rows;
  }
}
