// What files and manifests say of the least and greatest value must take in every value: readers leave out rows by it.
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  Binary,
  Bool,
  type DataType,
  DateDay,
  Decimal,
  FixedSizeBinary,
  Float32,
  Float64,
  Int32,
  Int64,
  TimestampMicrosecond,
  Utf8,
} from 'apache-arrow';
import {
  columnsOfIceberg,
  concatFiles,
  dataFileMetrics,
  type FileMetaData,
  readFooter,
  writeFooter,
} from '../index.ts';
import { batchOf, encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

const long = 'a'.repeat(63);
const texts = [
  '',
  ' ',
  'a',
  'A',
  'é',
  '\u0000',
  '\u007f',
  '\u0080',
  '\u07ff',
  '\ud7ff',
  '\ue000',
  '\ufeff',
  '\ufeffb',
  '\ufffd',
  '\uffff',
  '\u{10000}',
  '\u{10ffff}',
];
/** Each also beyond the lengths at which bounds are cut, and on both sides of the cut. */
const hostileTexts = texts.flatMap((text) => [
  text,
  text.repeat(100),
  text + long,
  `${text}${long}z`,
  long + text,
  `${long}${text}z`,
  `${long}é${text}`,
  `${'x'.repeat(15)}${text}${text}`,
  `\ufeff${text.repeat(40)}`,
]);
const bytesOf = (...bytes: number[]) => Uint8Array.from(bytes);

interface Kind {
  readonly type: DataType;
  readonly iceberg: string;
  readonly pool: readonly unknown[];
  /** Less than 0 where a value comes before a bound, in the order of both formats. */
  compare(value: never, bound: Uint8Array): number;
}

const view = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const sign = (a: number | bigint, b: number | bigint) => (a < b ? -1 : a > b ? 1 : 0);
const float = (a: number, b: number) => sign(a, b) || Number(Object.is(b, -0)) - Number(Object.is(a, -0));
const unscaled = (bytes: Uint8Array) =>
  BigInt.asIntN(bytes.length * 8, BigInt(`0x${Buffer.from(bytes).toString('hex')}`));
const word = (value: bigint) => new Uint32Array(BigInt64Array.of(value, value >> 63n).buffer);

const kinds: Readonly<Record<string, Kind>> = {
  text: {
    type: new Utf8(),
    iceberg: 'string',
    pool: hostileTexts,
    compare: (value: string, bound) => Buffer.compare(Buffer.from(value), bound),
  },
  binary: {
    type: new Binary(),
    iceberg: 'binary',
    pool: [
      bytesOf(),
      bytesOf(0),
      bytesOf(255),
      new Uint8Array(100).fill(255),
      new Uint8Array(100),
      new Uint8Array(70).fill(255).with(3, 1),
      ...hostileTexts.map((text) => Uint8Array.from(Buffer.from(text))),
    ],
    compare: (value: Uint8Array, bound) => Buffer.compare(value, bound),
  },
  fixed: {
    type: new FixedSizeBinary(70),
    iceberg: 'fixed[70]',
    pool: [0, 1, 127, 128, 255].flatMap((n) => [new Uint8Array(70).fill(n), new Uint8Array(70).fill(255).with(20, n)]),
    compare: (value: Uint8Array, bound) => Buffer.compare(value, bound),
  },
  boolean: {
    type: new Bool(),
    iceberg: 'boolean',
    pool: [true, false],
    compare: (value: boolean, [bound]) => Number(value) - bound!,
  },
  int: {
    type: new Int32(),
    iceberg: 'int',
    pool: [0, 1, -1, 255, -256, 2 ** 31 - 1, -(2 ** 31)],
    compare: (value: number, bound) => sign(value, view(bound).getInt32(0, true)),
  },
  long: {
    type: new Int64(),
    iceberg: 'long',
    pool: [0n, 1n, -1n, 2n ** 32n, 2n ** 31n, 2n ** 53n + 1n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)],
    compare: (value: bigint, bound) => sign(value, view(bound).getBigInt64(0, true)),
  },
  float: {
    type: new Float32(),
    iceberg: 'float',
    pool: [0, -0, 1, -1, 2 ** -149, -(2 ** -149), Infinity, -Infinity, NaN],
    compare: (value: number, bound) => float(value, view(bound).getFloat32(0, true)),
  },
  double: {
    type: new Float64(),
    iceberg: 'double',
    pool: [0, -0, 1, -1, Number.MIN_VALUE, -Number.MIN_VALUE, Number.MAX_VALUE, Infinity, -Infinity, NaN],
    compare: (value: number, bound) => float(value, view(bound).getFloat64(0, true)),
  },
  timestamp: {
    type: new TimestampMicrosecond(),
    iceberg: 'timestamp',
    pool: [0, 1, -1, 1_700_000_000_000],
    compare: (ms: number, bound) => sign(BigInt(ms) * 1000n, view(bound).getBigInt64(0, true)),
  },
  date: {
    type: new DateDay(),
    iceberg: 'date',
    pool: [0, 1, -1, 20_000].map((days) => new Date(days * 86_400_000)),
    compare: (date: Date, bound) => sign(date.getTime() / 86_400_000, view(bound).getInt32(0, true)),
  },
  decimal: {
    type: new Decimal(3, 30, 128),
    iceberg: 'decimal(30, 3)',
    pool: [0n, 1n, -1n, 127n, 128n, -128n, -129n, 2n ** 62n, -(2n ** 62n)].map(word),
    compare: (value: Uint32Array, bound) => sign(new BigInt64Array(value.slice().buffer)[0]!, unscaled(bound)),
  },
};

/** mulberry32 */
function randomOf(seed: number): () => number {
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

describe('bounds take in every value', () => {
  it.each(Object.entries(kinds))('%s', async (name, { type, iceberg, pool, compare }) => {
    const random = randomOf(name.length);
    const within = (value: unknown, lower: Uint8Array | undefined, upper: Uint8Array | undefined): boolean =>
      // NaN is greater than all numbers to some readers, and equal to none to the others.
      Number.isNaN(value)
        ? upper === undefined
        : !(lower && compare(value as never, lower) < 0) && !(upper && compare(value as never, upper) > 0);
    const fields = [{ id: 7, name: 'c', required: false, type: iceberg }];
    const missed: unknown[] = [];
    for (let round = 0; round < 100; round++) {
      const values = Array.from({ length: 1 + Math.floor(random() * 6) }, () =>
        random() < 0.1 ? null : pool[Math.floor(random() * pool.length)],
      );
      const bytes = encode([batchOf({ c: [type, values] })], { rowGroupRowsMax: 3 })[0]!.bytes;
      const written = await readFooter(bytes);
      const source = { size: bytes.length, read: async (start: number, end: number) => bytes.subarray(start, end) };
      const { footer } = concatFiles([{ reader: source, footer: written }], columnsOfIceberg(fields));
      const metrics = dataFileMetrics(footer);
      let row = 0;
      for (const group of footer.row_groups) {
        const { min_value: lower, max_value: upper } = group.columns[0]!.meta_data.statistics!;
        for (const value of values.slice(row, row + group.num_rows)) {
          if (value === null) continue;
          const isTaken =
            within(value, lower, upper) &&
            within(value, metrics['lower-bounds'].get(7), metrics['upper-bounds'].get(7));
          if (!isTaken) missed.push({ value, values });
        }
        row += group.num_rows;
      }
    }
    expect(missed).toEqual([]);
  });

  it('so DuckDB finds each text, whatever stands beside it', async () => {
    const found = hostileTexts.filter((text) => !text.includes('\u0000'));
    for (let i = 0; i < found.length; i += 7) {
      const values = found.slice(i, i + 7);
      const { bytes } = encode([batchOf({ c: [new Utf8(), values] })])[0]!;
      for (const value of values) {
        const literal = `'${value.replaceAll("'", "''")}'`;
        const [[count]] = (await reader.query(bytes, `select count(*)::int from FILE where c = ${literal}`)) as [
          [number],
        ];
        expect({ value, count }).toEqual({ value, count: values.filter((other) => other === value).length });
      }
    }
  });
});

describe('files of version 0.1.0, which lost byte-order marks in bounds', () => {
  const mark = '\ufeff';
  const old = async (): Promise<{ bytes: Uint8Array; footer: FileMetaData }> => {
    const { bytes } = encode([batchOf({ c: [new Utf8(), [mark + 'a'.repeat(70), 'x', 'b']] })])[0]!;
    const footer = await readFooter(bytes);
    const [group] = footer.row_groups;
    const [chunk] = group!.columns;
    const max_value = Buffer.from(`${'a'.repeat(60)}b`);
    const statistics = { ...chunk!.meta_data.statistics!, max_value };
    return {
      bytes,
      footer: {
        ...footer,
        created_by: 'signaldb version 0.1.0',
        row_groups: [{ ...group!, columns: [{ ...chunk!, meta_data: { ...chunk!.meta_data, statistics } }] }],
      },
    };
  };

  it('give no upper bound to manifests, nor to the files that they are put into', async () => {
    const { bytes, footer } = await old();
    const fields = [{ id: 7, name: 'c', required: false, type: 'string' }];
    const withIds = { ...footer, schema: footer.schema.map((e) => (e.name === 'c' ? { ...e, field_id: 7 } : e)) };
    expect(dataFileMetrics(withIds)['upper-bounds'].get(7)).toBeUndefined();
    const reader = { size: bytes.length, read: async (start: number, end: number) => bytes.subarray(start, end) };
    const joined = concatFiles([{ reader, footer }], columnsOfIceberg(fields));
    const { statistics } = joined.footer.row_groups[0]!.columns[0]!.meta_data;
    expect(statistics).toEqual({ null_count: 0, min_value: Buffer.from('b'), is_min_value_exact: true });
    expect(dataFileMetrics(joined.footer)['upper-bounds'].get(7)).toBeUndefined();
    expect(writeFooter(joined.footer).length).toBeGreaterThan(0);
  });
});

it.each(['parquet-cpp-arrow version 26.0.1', 'signaldb version 0.1.0', undefined])(
  'a file of %s may have NaN above its greatest number',
  async (writer) => {
    const { bytes } = encode([batchOf({ c: [new Float64(), [0, 2]] })])[0]!;
    const written = await readFooter(bytes);
    const footer = {
      ...written,
      created_by: writer!,
      schema: written.schema.map((e, i) => (i === 0 ? e : { ...e, field_id: 7 })),
    };
    const source = { size: bytes.length, read: async (start: number, end: number) => bytes.subarray(start, end) };
    const columns = columnsOfIceberg([{ id: 7, name: 'c', required: false, type: 'double' }]);
    for (const file of [footer, concatFiles([{ reader: source, footer }], columns).footer]) {
      const metrics = dataFileMetrics(file);
      expect(metrics['lower-bounds'].get(7)).toEqual(new Uint8Array(Float64Array.of(-0).buffer));
      expect(metrics['upper-bounds'].has(7)).toBe(false);
    }
  },
);
