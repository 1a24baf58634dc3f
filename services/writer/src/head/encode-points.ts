// Encodes a generation as Parquet files of one row group each, sorted by series.
import { type OpenGeneration, sortedRows } from '@signaldb/metric-engine/head';
import type { Encoder } from '@signaldb/parquet';
import { Task } from '@signaldb/runtime/scheduler';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { PlannedColumns } from '../columns/planned-columns.ts';
import { unionFields } from '../columns/schema-groups.ts';
import type { EncodedPart, EncodedRows, TableLayout } from '../columns/table-layout.ts';
import { piecesOf, wholeRows, withHours } from './whole-rows.ts';

const rowGroupRowsMax = 131_072;

/** Throws like `PlannedColumns.fit` and `TableLayout.encode`, or with the signal's reason. */
export async function encodePoints(
  { layout, planned }: { readonly layout: TableLayout; readonly planned: PlannedColumns },
  encoder: Encoder,
  { generation, batches }: { readonly generation: OpenGeneration; readonly batches: readonly RecordBatch[] },
  signal: AbortSignal,
): Promise<EncodedRows> {
  const parts: EncodedPart[] = [];
  let schemas: Schema[] = [];
  const add = (encoded: EncodedRows) => {
    signal.throwIfAborted();
    parts.push(...encoded.parts);
    schemas = unionFields([...schemas, ...encoded.schemas]);
  };
  if (!layout.isByHour) {
    for (const { items, firstRow } of piecesOf(batches, (batch) => batch)) {
      const rows = wholeRows(generation, items, firstRow).map((batch) => planned.fit(batch));
      add(await layout.encode(encoder, rows, { isHot: true }));
    }
    return { parts, schemas };
  }
  const { baseSchema } = generation.series.table;
  const task = new Task(['commits', 'points']);
  // The next row group is gathered while the encoder's thread has this one.
  let encoding: Promise<void> | undefined;
  for (const rows of sortedRows(generation, rowGroupRowsMax)) {
    await task.pause();
    signal.throwIfAborted();
    if (rows === undefined) continue;
    const { hour, points, definitionOfPoint: rowOf } = rows;
    const definitions = rows.definitions.map((batch) => withHours(planned.fit(batch), baseSchema, hour));
    planned.fit(points);
    await encoding;
    encoding = layout.encodeHour(encoder, hour, points, { batches: definitions, rowOf }).then(add);
    encoding.catch(() => {}); // It is awaited later.
  }
  await encoding;
  return { parts, schemas };
}
