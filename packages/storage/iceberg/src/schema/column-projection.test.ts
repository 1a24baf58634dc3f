import { describe, expect, it } from '@jest/globals';
import { initialValue, projectNested, type StoredField } from './column-projection.ts';
import type { IcebergType, NestedField } from './schema.ts';

const words = {
  quoteIdentifier: (name: string) => `"${name}"`,
  quoteLiteral: (text: string) => `'${text}'`,
  cast: (value: string, type: IcebergType) => `${value}::${typeof type === 'string' ? type : type.type}`,
};
const field = (id: number, name: string, type: IcebergType = 'int'): NestedField => ({
  id,
  name,
  type,
  required: false,
});
const stored = (id: number | undefined, name: string, ...children: StoredField[]): StoredField => ({
  id,
  name,
  children,
});
const struct = (...fields: NestedField[]): IcebergType => ({ type: 'struct', fields });
const list = (element: IcebergType): IcebergType => ({
  type: 'list',
  'element-id': 9,
  element,
  'element-required': false,
});
const pair = stored(1, 's', stored(2, 'a'), stored(3, 'b'));

describe('a column with fields in it', () => {
  it.each<[string, StoredField, IcebergType]>([
    ['the same fields', pair, struct(field(2, 'a'), field(3, 'b'))],
    ['others in addition, which are null', pair, struct(field(3, 'b'), field(2, 'a', 'long'), field(4, 'c'))],
    ['no ids', stored(undefined, 's', stored(undefined, 'a')), struct(field(2, 'a'))],
    ['none', stored(1, 'n'), 'int'],
  ])('is cast if its file has %s', (_what, from, type) => {
    expect(projectNested('"s"', from, type, words)).toBeUndefined();
  });

  it.each<[string, StoredField, IcebergType, string]>([
    [
      'renamed ones',
      pair,
      struct(field(2, 'b'), field(3, 'a')),
      `CASE WHEN "s" IS NULL THEN NULL ELSE struct_pack("b" := struct_extract("s", 'a')::int, "a" := struct_extract("s", 'b')::int) END`,
    ],
    [
      'one that was dropped and added again',
      pair,
      struct(field(2, 'a'), field(4, 'b')),
      `CASE WHEN "s" IS NULL THEN NULL ELSE struct_pack("a" := struct_extract("s", 'a')::int, "b" := NULL::int) END`,
    ],
    [
      'no field that has a default value',
      pair,
      struct(field(2, 'a'), { ...field(4, 'c'), 'initial-default': 7 }),
      `CASE WHEN "s" IS NULL THEN NULL ELSE struct_pack("a" := struct_extract("s", 'a')::int, "c" := '7'::int) END`,
    ],
    [
      'renamed ones in a list',
      stored(1, 'l', stored(9, 'element', pair)),
      list(struct(field(1, 's', struct(field(2, 'x'))))),
      `list_transform("s", lambda signaldb_0: CASE WHEN signaldb_0 IS NULL THEN NULL ELSE struct_pack("s" := CASE WHEN struct_extract(signaldb_0, 's') IS NULL THEN NULL ELSE struct_pack("x" := struct_extract(struct_extract(signaldb_0, 's'), 'a')::int) END) END)`,
    ],
  ])('is put together anew if its file has %s', (_what, from, type, sql) => {
    expect(projectNested('"s"', from, type, words)).toBe(sql);
  });
});

it.each<[IcebergType, unknown, string]>([
  ['int', null, 'NULL::int'],
  ['long', 2n ** 60n, "'1152921504606846976'::long"],
  ['binary', '0AFF', "unhex('0AFF')::binary"],
  [list('int'), [1, 2], "['1'::int, '2'::int]::list"],
  [
    { type: 'map', 'key-id': 1, key: 'string', 'value-id': 2, value: 'int', 'value-required': false },
    { keys: ['a'], values: [null] },
    "map(['a'::string], [NULL::int])::map",
  ],
  [
    struct({ ...field(2, 'a'), 'initial-default': 7 }, field(3, 'b')),
    {},
    `struct_pack("a" := '7'::int, "b" := NULL::int)`,
  ],
  [struct({ ...field(2, 'a'), 'initial-default': 7 }), null, 'NULL::struct'],
])('the default value of a column of the type %j is %j', (type, json, sql) => {
  expect(initialValue({ type, 'initial-default': json }, words)).toBe(sql);
});
