// A signal's table in a catalog and a store in memory. Its data files have the statistics of rows, but no rows.
import { randomUUID } from 'node:crypto';
import { appendFiles, createManifestReader, currentSchema, newTableRequest } from '@signaldb/iceberg';
import { createTestCatalog } from '@signaldb/iceberg/testing/fixtures';
import { newTableOf, signalTableOf } from '@signaldb/tables';

/** The present, at the start of an hour. */
export const nowMs = Date.UTC(2026, 0, 9);

/** A file whose rows have one time. */
export interface AgedFile {
  readonly ageMs: number;
  readonly rows?: number;
  readonly durationMs?: number;
  readonly isForeign?: boolean;
}

/** Creates the table in the tenant `default`, with one commit. */
export async function memoryTable(name: string, aged: readonly AgedFile[], properties: object = {}) {
  const { catalog, store } = await createTestCatalog(() => nowMs);
  const signal = signalTableOf(name)!;
  const request = newTableRequest(newTableOf(signal));
  const { metadata: empty } = await catalog.createTable('default', {
    ...request,
    properties: { ...request.properties, ...properties },
  });
  const files = aged.map(({ ageMs, rows = 1, durationMs = 0, isForeign }) => {
    const valuesMs: Record<string, number> = { [signal.timeColumn]: nowMs - ageMs, duration_ns: durationMs };
    const columns = currentSchema(empty).fields.filter((field) => field.name in valuesMs);
    const bounds = new Map(
      columns.map((field) => [
        field.id,
        new Uint8Array(BigInt64Array.of(BigInt(valuesMs[field.name]!) * 1_000_000n).buffer),
      ]),
    );
    return {
      'file-path': `${empty.location}/data/${randomUUID()}.parquet`,
      'file-size-in-bytes': 1,
      'record-count': rows,
      'lower-bounds': bounds,
      'upper-bounds': bounds,
      partition: [Math.floor((nowMs - ageMs) / 3_600_000)],
      ...(!isForeign && { 'split-offsets': [4] }),
    };
  });
  await appendFiles({ catalog, store, ns: 'default', table: name, files });
  const { metadata } = await catalog.loadTable('default', name);
  return {
    catalog,
    store,
    signal,
    metadata,
    reader: createManifestReader({ store }),
    uris: files.map((file) => file['file-path']),
  };
}
