import type { PointerStore } from '@signaldb/iceberg-catalog';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { Field, Float64, Int64, Schema, TimestampMicrosecond, Utf8 } from 'apache-arrow';
import type { Catalog } from '../catalog/catalog.ts';
import { newTableRequest } from '../catalog/new-table.ts';
import type { NewDataFile } from '../metadata/data-file.ts';
import { createMemoryStore, type MemoryStore } from './memory-store.ts';

export const tracesSchema = new Schema([
  new Field('hour', new TimestampMicrosecond('UTC'), true),
  new Field('trace_id', new Utf8(), false),
  new Field('start_time', new Int64(), false),
  new Field('value', new Float64(), true),
]);

export interface TestCatalog {
  readonly store: MemoryStore;
  readonly pointers: PointerStore;
  readonly catalog: Catalog;
}

/** Creates a catalog in memory with the namespace `default`. */
export async function createTestCatalog(now?: () => number): Promise<TestCatalog> {
  const store = createMemoryStore();
  const pointers = createMemoryPointers();
  const catalog = createCatalog({ store, pointers, ...(now ? { now } : {}) });
  await catalog.createNamespace('default');
  return { store, pointers, catalog };
}

/** The same, with a table `traces` that is partitioned by hour. */
export async function createTestTable(properties: Record<string, string> = {}): Promise<TestCatalog> {
  const test = await createTestCatalog();
  const partitionBy = { time_hour: 'hour(hour)' };
  await test.catalog.createTable(
    'default',
    newTableRequest({ name: 'traces', schema: tracesSchema, partitionBy, properties }),
  );
  return test;
}

/** A data file for one hour. There is no file at its path. */
export function dataFile(name: string, rows = 10, hour = 490_000): NewDataFile {
  return {
    'file-path': `memory://warehouse/default/traces/data/${name}.parquet`,
    'file-size-in-bytes': rows * 100,
    'record-count': rows,
    partition: [hour],
  };
}
