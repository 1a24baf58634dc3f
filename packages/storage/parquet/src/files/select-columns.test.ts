import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Field, Int32, Int64, List, Struct, Utf8 } from 'apache-arrow';
import { bytesReader, columnsOfIceberg, concatFiles, readConcatPart, selectColumns } from '../index.ts';
import { batchOf, encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

it('joins files whose fields within a column have exchanged their names, or were dropped', async () => {
  const rowsOf = async (names: readonly string[], ...rows: readonly object[]) => {
    const pair = new Struct(names.map((name) => new Field(name, new Int32(), true)));
    const batch = batchOf({
      s: [pair, rows],
      l: [new List(new Field('element', pair, true)), rows.map((row) => [row])],
    });
    return readConcatPart(bytesReader(encode([batch])[0]!.bytes));
  };
  const names = new Map([
    ['x', 'y'],
    ['y', 'x'],
  ]);
  const before = selectColumns(await rowsOf(['x', 'gone', 'y'], { x: 1, gone: 9, y: 2 }), ({ name }, isColumn) =>
    name === 'gone' ? undefined : isColumn ? name : (names.get(name) ?? name),
  );
  const fields = {
    type: 'struct' as const,
    fields: [
      { id: 3, name: 'y', required: false, type: 'int' },
      { id: 4, name: 'x', required: false, type: 'int' },
    ],
  };
  const file = concatFiles(
    [before, await rowsOf(['x', 'y'], { x: 20, y: 10 })],
    columnsOfIceberg([
      { id: 1, name: 's', required: false, type: fields },
      {
        id: 2,
        name: 'l',
        required: false,
        type: {
          type: 'list',
          'element-id': 5,
          'element-required': false,
          element: { ...fields, fields: fields.fields.map((field) => ({ ...field, id: field.id + 3 })) },
        },
      },
    ]),
  );
  const chunks: Uint8Array[] = [];
  for await (const chunk of file.bytes()) chunks.push(chunk);
  expect(await reader.query(Buffer.concat(chunks), 'SELECT s.x, s.y, l[1].x, l[1].y FROM FILE')).toEqual([
    [2, 1, 2, 1],
    [20, 10, 20, 10],
  ]);
  expect(() => selectColumns(before, (_, isColumn) => (isColumn ? 's' : undefined))).toThrow('all fields within');
});

it('joins files whose columns were renamed and dropped since, nested ones too', async () => {
  const pair = new Struct([new Field('x', new Int32(), true), new Field('y', new Int32(), true)]);
  const before = batchOf({
    a: [new Int64(), [1n, 2n]],
    gone: [new List(new Field('element', pair, true)), [[{ x: 1, y: 2 }], null]],
    b: [new Utf8(), ['one', null]],
  });
  const after = batchOf({ b: [new Int64(), [3n]], a: [new Utf8(), ['three']] });
  const part = async (batch: typeof before) => readConcatPart(bytesReader(encode([batch])[0]!.bytes));
  const names = new Map([
    ['a', 'b'],
    ['b', 'a'],
  ]);
  const parts = [selectColumns(await part(before), ({ name }) => names.get(name)), await part(after)];
  const file = concatFiles(
    parts,
    columnsOfIceberg([
      { id: 1, name: 'b', required: false, type: 'long' },
      { id: 3, name: 'a', required: false, type: 'string' },
    ]),
  );
  const chunks: Uint8Array[] = [];
  for await (const chunk of file.bytes()) chunks.push(chunk);
  expect(await reader.query(Buffer.concat(chunks))).toEqual([
    ['1', 'one'],
    ['2', null],
    ['3', 'three'],
  ]);
});
