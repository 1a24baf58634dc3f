import { expect, it } from '@jest/globals';
import { Bool, type DataType, Field, Float64, Int64, List, Struct, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { bytesInBatch, joinRows, rowGroupOfBatch } from './index.ts';
import { plain } from './testing/plain-rows.ts';

const listOf = (type: DataType) => new List(new Field('element', type, true));
const eventOf = (...more: Field[]) => listOf(new Struct([new Field('name', new Utf8(), true), ...more]));

async function columnsOf(fields: Record<string, [DataType, unknown[]]>) {
  const vectors = Object.entries(fields).map(([name, [type, values]]) => [name, vectorFromArray(values, type)]);
  const group = rowGroupOfBatch(new Table(Object.fromEntries(vectors)).batches[0]!);
  return group.read([...group.leaves.keys()]);
}

it('puts rows of several sources in their places, with nulls for the columns that a source lacks', async () => {
  const long = 'ü'.repeat(200);
  const first = await columnsOf({
    text: [new Utf8(), ['', 'left out', long]],
    flag: [new Bool(), [false, null, true]],
    events: [eventOf(), [[{ name: 'a' }, { name: 'b' }], [{ name: 'left out' }], null]],
  });
  const second = await columnsOf({
    text: [new Utf8(), [null, 'abcde']],
    count: [new Int64(), [-(2n ** 40n), null]],
    share: [new Float64(), [null, 0.5]],
    events: [eventOf(new Field('tags', listOf(new Utf8()), true)), [[{ name: 'c', tags: ['x', 'y'] }], null]],
  });
  const steps = joinRows([
    { columns: first, rows: Uint32Array.of(2, 0), places: Uint32Array.of(0, 3) },
    { columns: second, rows: Uint32Array.of(0, 1), places: Uint32Array.of(2, 1) },
  ]);
  let step = steps.next();
  while (!step.done) step = steps.next();
  const batch = step.value;
  const valuesOf = (name: string) => Array.from(batch.getChild(name)!, (value) => plain(value));
  expect(valuesOf('text')).toEqual([long, 'abcde', null, '']);
  expect(valuesOf('flag')).toEqual([true, null, null, false]);
  expect([...batch.getChild('count')!]).toEqual([null, null, -(2n ** 40n), null]);
  expect([...batch.getChild('share')!]).toEqual([null, 0.5, null, null]);
  const events = ['a', 'b'].map((name) => ({ name }));
  expect(valuesOf('events')).toEqual([null, null, [{ name: 'c', tags: ['x', 'y'] }], events]);
});

it('counts the bytes of some rows, and none if they have no value', async () => {
  const columns = await columnsOf({
    text: [new Utf8(), ['abc', null, '']],
    list: [listOf(new Int64()), [[1n, 2n], [], null]],
  });
  const bytesOf = (name: string, ...rows: number[]) => bytesInBatch(columns.get(name)!, Uint32Array.from(rows));
  expect([bytesOf('text', 0, 1), bytesOf('text', 1), bytesOf('text', 2)]).toEqual([11, 0, 4]);
  expect([bytesOf('list', 0), bytesOf('list', 1, 2)]).toEqual([24, 0]);
});
