import { expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import type { TableMetadata } from '@signaldb/iceberg';
import { Binary, Field, makeData, type RecordBatch, Schema } from 'apache-arrow';
import type { TableLayout } from '../../columns/table-layout.ts';
import { encodeRows } from './encode-rows.ts';

it('encodes few rows at once if they are large', async () => {
  const data = new Uint8Array(16 << 20);
  const valueOffsets = Int32Array.of(0, data.length);
  const column = makeData({ type: new Binary(), length: 1, nullCount: 0, valueOffsets, data });
  const batch = recordBatchOf(new Schema([new Field('document', new Binary(), true)]), [column], 1);
  const fields = [{ id: 1, name: 'document', type: 'binary', required: false }];
  const metadata = { 'current-schema-id': 0, schemas: [{ type: 'struct', 'schema-id': 0, fields }] };
  const atOnce: number[] = [];
  const encode = async (_: unknown, batches: readonly RecordBatch[]) => {
    atOnce.push(batches.length);
    return { parts: [], schemas: [] };
  };
  const version = { metadata: metadata as unknown as TableMetadata, layout: { encode } as unknown as TableLayout };
  const context = { config: { rewriteBytesMax: 128 << 20 } } as Parameters<typeof encodeRows>[0];
  async function* rows() {
    for (let i = 0; i < 20; i++) yield batch;
  }
  await encodeRows(context, version, rows(), {} as Parameters<typeof encodeRows>[3]);
  expect(atOnce).toEqual([8, 8, 4]);
});
