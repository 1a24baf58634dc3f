import { expect, it } from '@jest/globals';
import { Field, Schema, Utf8 } from 'apache-arrow';
import type { TableDescription } from '../tables.ts';
import { rowConverter } from './row-converter.ts';

it('the columns of the table are asked for once, and again after rows were rejected or have others', async () => {
  const columns = ['a'];
  let schemaId = 0;
  const describe = async () => {
    const schema = new Schema(columns.map((name) => new Field(name, new Utf8(), true)));
    return { schema, schemaId: schemaId++, tableType: 'append_only' } as Partial<TableDescription> as TableDescription;
  };
  const { convert, forget } = rowConverter({ describe }, 't');
  const versions: (number | undefined)[] = [];
  const write = async (row: object) => versions.push((await convert([row])).schemaId);
  await write({ a: '1' });
  await write({ a: '2' });
  forget();
  await write({ a: '3' });
  columns.push('b');
  await write({ b: '4' });
  await expect(write({ c: '5' })).rejects.toThrow('row 1 has "c"');
  expect(versions).toEqual([0, 0, 1, 2]);
});
