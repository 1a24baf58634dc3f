import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import {
  arrowToIcebergSchema,
  type DataFile,
  defaultSpec,
  planFiles,
  storeColumns,
  type Value,
} from '@signaldb/iceberg';
import {
  Binary,
  Bool,
  type Data,
  type DataType,
  Date_,
  DateUnit,
  Decimal,
  Field,
  FixedSizeBinary,
  Float32,
  Float64,
  Int32,
  Int64,
  makeData,
  Schema,
  Struct,
  TimeMicrosecond,
  TimestampMicrosecond,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { openStream } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { partitionPath } from './partition-path.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
  await harness.catalog.createNamespace('default');
});
afterEach(() => harness.close());

const uuidMetadata = new Map([['ARROW:extension:name', 'arrow.uuid']]);
const fixedData = (type: DataType, hex: readonly string[]): Data =>
  makeData({ type: type as FixedSizeBinary, length: hex.length, data: Buffer.from(hex.join(''), 'hex') } as never);
const int64Data = (type: DataType, values: readonly bigint[]): Data =>
  makeData({ type: type as Int64, length: values.length, data: BigInt64Array.from(values) } as never);
const plainData = (type: DataType, values: readonly unknown[]): Data => vectorFromArray(values as never, type).data[0]!;
const decimalWords = (value: bigint) => [0n, 32n, 64n, 96n].map((shift) => Number(BigInt.asUintN(32, value >> shift)));

/**
 * Writes a row for each value into a table that is partitioned like this. Returns the files in the order of the rows.
 */
async function write(
  columns: readonly { readonly field: Field; readonly data: Data }[],
  partition: readonly { readonly sourceId: number; readonly transform: string }[],
): Promise<readonly DataFile[]> {
  const schema = new Schema(columns.map(({ field }) => field));
  const rows = columns[0]!.data.length;
  const { client } = await harness.start();
  const fields = partition.map(({ sourceId, transform }, i) => ({
    'source-id': sourceId,
    'field-id': 1000 + i,
    name: `p${i}`,
    transform,
  }));
  const request = { name: 'own', schema: storeColumns(schema).schema, 'partition-spec': { 'spec-id': 0, fields } };
  const { metadata } = await harness.catalog.createTable('default', request);
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const batch = recordBatchOf(
    schema,
    columns.map(({ data }) => data),
    rows,
  );
  stream.send({ table: 'own', tableUuid: metadata['table-uuid'], batch, firstLsn: 1, lastLsn: 1, runs: [[1, rows]] });
  stream.through(1);
  await stream.acknowledged(1);
  const committed = await harness.catalog.loadTable('default', 'own');
  const files = (await planFiles({ metadata: committed.metadata, store: harness.store })).files.map(({ file }) => file);
  expect(files.reduce((sum, file) => sum + file['record-count'], 0)).toBe(rows);
  return files;
}

/** With so many buckets, the number of a bucket is the hash without its sign. */
const hashed = 'bucket[2147483647]';
const unsigned = (hash: number) => hash & 0x7fff_ffff;
const day = 17_486; // 2017-11-16
const micros = BigInt(day) * 86_400_000_000n + 81_068_000_000n; // 22:31:08
const uuid = 'f79c3e09-677c-4bbd-a479-3f349cb785e7';
const hexOfUuid = uuid.replaceAll('-', '');

// The hashes are those that the specification publishes: https://iceberg.apache.org/spec/#appendix-b-32-bit-hash-requirements
const types: readonly [name: string, Field, Data, expected: Readonly<Record<string, Value>>][] = [
  ['boolean', new Field('c', new Bool(), true), plainData(new Bool(), [true]), { identity: true }],
  [
    'int',
    new Field('c', new Int32(), true),
    plainData(new Int32(), [34]),
    { identity: 34, [hashed]: 2_017_239_379, 'truncate[10]': 30 },
  ],
  [
    'long',
    new Field('c', new Int64(), true),
    int64Data(new Int64(), [34n]),
    { identity: 34n, [hashed]: 2_017_239_379, 'truncate[10]': 30n },
  ],
  ['float', new Field('c', new Float32(), true), plainData(new Float32(), [1.5]), { identity: 1.5 }],
  ['double', new Field('c', new Float64(), true), plainData(new Float64(), [0.1]), { identity: 0.1 }],
  [
    'decimal',
    new Field('c', new Decimal(2, 9, 128), true),
    makeData({ type: new Decimal(2, 9, 128), length: 1, data: Uint32Array.from(decimalWords(1420n)) } as never),
    { identity: 1420n, [hashed]: unsigned(-500_754_589), 'truncate[50]': 1400n },
  ],
  [
    'date',
    new Field('c', new Date_(DateUnit.DAY), true),
    makeData({ type: new Date_(DateUnit.DAY), length: 1, data: Int32Array.of(day) } as never),
    { identity: day, year: 47, month: 574, day, [hashed]: unsigned(-653_330_422) },
  ],
  [
    'time',
    new Field('c', new TimeMicrosecond(), true),
    int64Data(new TimeMicrosecond(), [81_068_000_000n]),
    { identity: 81_068_000_000n, [hashed]: unsigned(-662_762_989) },
  ],
  ...(['timestamp', 'timestamptz'] as const).map((name): (typeof types)[number] => {
    const type = new TimestampMicrosecond(name === 'timestamp' ? null : 'UTC');
    const expected = {
      identity: micros,
      year: 47,
      month: 574,
      day,
      hour: day * 24 + 22,
      [hashed]: unsigned(-2_047_944_441),
    };
    return [name, new Field('c', type, true), int64Data(type, [micros]), expected];
  }),
  [
    'string',
    new Field('c', new Utf8(), true),
    plainData(new Utf8(), ['iceberg']),
    { identity: 'iceberg', [hashed]: 1_210_000_089, 'truncate[3]': 'ice' },
  ],
  [
    'uuid',
    new Field('c', new FixedSizeBinary(16), true, uuidMetadata),
    fixedData(new FixedSizeBinary(16), [hexOfUuid]),
    { identity: uuid, [hashed]: 1_488_055_340 },
  ],
  [
    'fixed',
    new Field('c', new FixedSizeBinary(4), true),
    fixedData(new FixedSizeBinary(4), ['00010203']),
    { identity: Buffer.from('00010203', 'hex'), [hashed]: unsigned(-188_683_207) },
  ],
  [
    'binary',
    new Field('c', new Binary(), true),
    plainData(new Binary(), [Buffer.from('00010203', 'hex')]),
    { identity: Buffer.from('00010203', 'hex'), [hashed]: unsigned(-188_683_207), 'truncate[2]': Buffer.from([0, 1]) },
  ],
];
const transforms = [
  'identity',
  hashed,
  'truncate[10]',
  'truncate[50]',
  'truncate[3]',
  'truncate[2]',
  'year',
  'month',
  'day',
  'hour',
];
const cases = types.flatMap(([name, field, data, expected]) =>
  transforms.map((transform) => ({ name, transform, field, data, expected: expected[transform] })),
);
const applicable = cases.filter(({ expected }) => expected !== undefined);
const takesTruncate = ['int', 'long', 'decimal', 'string', 'binary'];
const others = cases.filter(
  ({ name, transform, expected }) =>
    expected === undefined && !(transform.startsWith('truncate') && takesTruncate.includes(name)),
);

describe('a table partitioned by one column', () => {
  it.each(applicable)('$transform of a $name', async ({ transform, field, data, expected }) => {
    const [file, ...more] = await write([{ field, data }], [{ sourceId: 1, transform }]);
    expect(more).toEqual([]);
    const [value] = file!.partition;
    expect(value instanceof Uint8Array ? Buffer.from(value) : value).toEqual(expected);
  });

  it.each(others)('can not be created with $transform of a $name', async ({ transform, field, data }) => {
    await expect(write([{ field, data }], [{ sourceId: 1, transform }])).rejects.toMatchObject({
      code: 'ValidationException',
    });
  });

  it.each([
    ['int', new Int32(), plainData(new Int32(), [-2_147_483_648]), 'truncate[10]', -2_147_483_648],
    ['long', new Int64(), int64Data(new Int64(), [-(2n ** 63n)]), 'truncate[10]', -(2n ** 63n)],
    ...(['year', 'hour', 'identity'] as const).map((transform) => {
      const type = new TimestampMicrosecond();
      const expected = { year: 292_277, hour: 2_147_483_647, identity: 2n ** 63n - 1n }[transform];
      return ['timestamp', type, int64Data(type, [2n ** 63n - 1n]), transform, expected] as const;
    }),
  ])('keeps a %s at the end of its range', async (_name, type, data, transform, expected) => {
    const [file] = await write([{ field: new Field('c', type as DataType, true), data }], [{ sourceId: 1, transform }]);
    expect(file!.partition).toEqual([expected]);
  });
});

describe('partitions', () => {
  it('are of their own for null, NaN, the infinities and both zeros', async () => {
    const values = [null, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, -0, 0, 1, null, Number.NaN];
    const field = new Field('c', new Float64(), true);
    const files = await write(
      [{ field, data: plainData(new Float64(), values) }],
      [{ sourceId: 1, transform: 'identity' }],
    );
    const rows = files.map(({ partition, 'record-count': count }) => [partition[0], count] as const);
    expect(rows).toHaveLength(7);
    for (const value of values) {
      const [, count] = rows.find(([found]) => Object.is(found, value))!;
      expect(count).toBe(values.filter((other) => Object.is(other, value)).length);
    }
    expect(new Set(files.map((file) => file['file-path'].replace(/\/[^/]*$/, ''))).size).toBe(7);
  });

  it('are found by every range that their values lie in', async () => {
    const values = [null, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, -0, 0, 7];
    const field = new Field('c', new Float64(), true);
    await write([{ field, data: plainData(new Float64(), values) }], [{ sourceId: 1, transform: 'identity' }]);
    const { metadata } = await harness.catalog.loadTable('default', 'own');
    const found = async (min?: number, max?: number) => {
      const range = { column: 'c', ...(min !== undefined && { min }), ...(max !== undefined && { max }) };
      const plan = await planFiles({ metadata, store: harness.store, where: [range] });
      return plan.files.map(({ file }) => file.partition[0]);
    };
    expect(await found(0, 0)).toEqual(expect.arrayContaining([0, -0]));
    expect(await found(8)).toEqual(expect.arrayContaining([Number.POSITIVE_INFINITY, Number.NaN]));
    expect(await found(undefined, -1)).toContain(Number.NEGATIVE_INFINITY);
  });

  it('tell texts apart that look alike, a byte-order mark included', async () => {
    const values = [
      'a',
      '\uFEFFa',
      'null',
      null,
      '',
      'a/b',
      'a_b',
      'A',
      '"a"',
      'a,"b',
      'x'.repeat(100),
      'x'.repeat(101),
    ];
    const field = new Field('c', new Utf8(), true);
    const files = await write(
      [{ field, data: plainData(new Utf8(), values) }],
      [{ sourceId: 1, transform: 'identity' }],
    );
    expect(new Set(files.map(({ partition }) => partition[0]))).toEqual(new Set(values));
    const { metadata } = await harness.catalog.loadTable('default', 'own');
    expect(new Set(files.map(({ partition }) => partitionPath(defaultSpec(metadata), partition))).size).toBe(
      values.length,
    );
  });

  it('go by a field of a struct, null where the struct is', async () => {
    const type = new Struct([new Field('a', new Utf8(), true)]);
    const data = plainData(type, [{ a: 'x' }, null, { a: null }, { a: 'y' }]);
    const schema = arrowToIcebergSchema(new Schema([new Field('s', type, true)]));
    expect(schema.fields[0]!.id).toBe(1);
    const files = await write([{ field: new Field('s', type, true), data }], [{ sourceId: 2, transform: 'identity' }]);
    expect(new Set(files.map(({ partition }) => partition[0]))).toEqual(new Set(['x', null, 'y']));
  });
});
