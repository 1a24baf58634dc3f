import { describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import {
  applyUpdates,
  checkNewTable,
  currentSchema,
  type IcebergSchema,
  icebergToArrowSchema,
  newTableRequest,
  type TableMetadata,
} from '@signaldb/iceberg';
import { Field, Int32, Schema, vectorFromArray } from 'apache-arrow';
import { TableState, type TableStateDeps } from './table-state.ts';

const withSchema = (metadata: TableMetadata, schema: IcebergSchema) =>
  applyUpdates(
    metadata,
    [
      { action: 'add-schema', schema },
      { action: 'set-current-schema', 'schema-id': -1 },
    ],
    Date.now(),
  );

describe("A user table's state", () => {
  it('takes rows with a column that was added and dropped since it was loaded', () => {
    const created = checkNewTable(
      newTableRequest({ name: 't', schema: new Schema([new Field('a', new Int32(), true)]) }),
    );
    const schema = currentSchema(created);
    const b = { id: 2, name: 'b', required: false, type: 'int' } as const;
    const added = withSchema(created, { ...schema, fields: [...schema.fields, b] });
    const dropped = withSchema(added, schema);
    expect(dropped['current-schema-id']).toBe(created['current-schema-id']);
    const columns = [1, 2].map((value) => vectorFromArray([value], new Int32()).data[0]!);
    const rows = recordBatchOf(icebergToArrowSchema(currentSchema(added)), columns, 1);

    const state = new TableState({} as TableStateDeps, 'default', 't', created['table-uuid']);
    state.update({ metadata: created });
    expect(() => state.planned.fit(rows)).toThrow('has no column "b"');
    state.update({ metadata: dropped });
    expect(state.planned.fit(rows).get(0)!.toJSON()).toEqual({ a: 1 });
  });
});
