import { constants, deflateRawSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { ByteSink } from '@signaldb/codecs';
import { createRestCatalogRoutes } from '@signaldb/iceberg-catalog';
import { Field, Int64, Schema, TimestampMicrosecond, Utf8 } from 'apache-arrow';
import { newTableRequest } from '../catalog/new-table.ts';
import { appendFiles } from '../commit/append-files.ts';
import { overwriteFiles } from '../commit/replace-files.ts';
import type { Long } from '../json.ts';
import { createManifestReader } from '../manifests/manifest-cache.ts';
import type { DataFile, NewDataFile } from '../metadata/data-file.ts';
import { currentSnapshot, defaultSpec } from '../metadata/table-metadata.ts';
import { compareValues, type Value } from '../schema/single-value.ts';
import { valueFromJson, valueToJson } from '../schema/single-value-json.ts';
import { applyTransform } from '../schema/transforms.ts';
import { createTestCatalog, createTestTable, dataFile, type TestCatalog } from '../testing/fixtures.ts';
import { commitOneManifest } from '../testing/one-manifest.ts';
import { createRandom } from '../testing/random.ts';
import { mayMatchFilter, parseFilter } from './scan-filter.ts';
import { createScanPlanner, type ScanPlanner, type ScanRequest } from './scan-planner.ts';

const table = { ns: 'default', table: 'traces' };
const hourUs = 3_600_000_000n;

/** The names of all planned files, with those of the delete files that apply to them. */
async function plannedFiles(planner: ScanPlanner, { catalog }: TestCatalog, request: ScanRequest): Promise<string[]> {
  const { metadata } = await catalog.loadTable('default', 'traces');
  const plan = await planner.plan(metadata, request);
  const tasks = [plan, ...(await Promise.all((plan['plan-tasks'] ?? []).map((task) => planner.tasks(metadata, task))))];
  const nameOf = (file: object) => /([^/]+)\.parquet$/.exec((file as { 'file-path': string })['file-path'])![1]!;
  return tasks
    .flatMap(({ 'file-scan-tasks': files = [], 'delete-files': deletes = [] }) =>
      (files as { 'data-file': object; 'delete-file-references': number[] }[]).map((file) =>
        [nameOf(file['data-file']), ...file['delete-file-references'].map((i) => nameOf(deletes[i]!))].join(' '),
      ),
    )
    .sort();
}

function encodeLong(value: number): Uint8Array {
  const sink = new ByteSink();
  sink.zigzag(value);
  return sink.written;
}

/** An Avro file with a single text, which compresses well. */
function hugeRecord(bytes: number): Uint8Array {
  const head = (text: string) => [encodeLong(text.length), Buffer.from(text)];
  const sync = Buffer.alloc(16);
  // Parts that end with a flush can be joined, so one megabyte of zeros is compressed only once.
  const part = (data: Uint8Array) => deflateRawSync(data, { finishFlush: constants.Z_FULL_FLUSH });
  const zeros = Array<Buffer>(bytes >> 20).fill(part(Buffer.alloc(1 << 20)));
  const block = Buffer.concat([part(encodeLong(bytes)), ...zeros, deflateRawSync('')]);
  return Buffer.concat([
    Buffer.from('Obj\x01', 'latin1'),
    encodeLong(2),
    ...[...head('avro.schema'), ...head('"string"'), ...head('avro.codec'), ...head('deflate')],
    encodeLong(0),
    sync,
    ...[encodeLong(1), encodeLong(block.length), block, sync],
  ]);
}

const condition = (type: string, term: string, value: unknown) => ({ type, term, value });

describe('scan planning', () => {
  it('gives the files that a filter leaves, with their delete files', async () => {
    const test = await createTestTable();
    const planner = createScanPlanner(test.store);
    expect(await plannedFiles(planner, test, {})).toEqual([]);
    for (const hour of [1, 2, 3]) await appendFiles({ ...test, ...table, files: [dataFile(`h${hour}`, 10, hour)] });
    const { metadata } = await appendFiles({ ...test, ...table, files: [dataFile('old', 10, 9)] });
    const remove = [{ ...dataFile('old', 10, 9), 'spec-id': 0 } as DataFile];
    const deletes = async () => ({ add: [dataFile('deletes', 1, 2)], remove: new Set<string>() });
    await overwriteFiles({ ...test, ...table, remove, add: [dataFile('new', 10, 4)], deletes });
    expect(await plannedFiles(planner, test, {})).toEqual(['h1', 'h2 deletes', 'h3', 'new']);
    const before = '1970-01-01T03:00:00.000000+00:00';
    expect(await plannedFiles(planner, test, { filter: condition('lt', 'hour', before) })).toEqual([
      'h1',
      'h2 deletes',
    ]);
    const past = {
      'snapshot-id': metadata['current-snapshot-id'],
      filter: condition('gt-eq', 'hour', Number(9n * hourUs)),
    };
    expect(await plannedFiles(planner, test, past)).toEqual(['old']);
  });

  it('gives only what was appended between two snapshots', async () => {
    const test = await createTestTable();
    const planner = createScanPlanner(test.store);
    const ids: Long[] = [];
    const append = async (...names: string[]) => {
      const files = names.map((name) => dataFile(name, 10, 2));
      const { metadata } = await appendFiles({ ...test, ...table, files });
      ids.push(metadata['current-snapshot-id']);
    };
    await append('a');
    await append('b', 'c');
    const remove = [{ ...dataFile('b', 10, 2), 'spec-id': 0 } as DataFile];
    await overwriteFiles({ ...test, ...table, remove, add: [dataFile('new', 10, 2)] });
    await append('d');
    const between = (start: number, end: number, more = {}) =>
      plannedFiles(planner, test, { 'start-snapshot-id': ids[start]!, 'end-snapshot-id': ids[end]!, ...more });
    expect(await between(0, 2)).toEqual(['b', 'c', 'd']);
    expect(await between(0, 1)).toEqual(['b', 'c']);
    expect(await between(1, 1)).toEqual([]);
    expect(await between(0, 2, { filter: condition('lt', 'hour', 0) })).toEqual([]);
    await expect(between(2, 0)).rejects.toMatchObject({ code: 'BadRequestException' });
    await expect(between(0, 1, { 'snapshot-id': ids[0] })).rejects.toMatchObject({ code: 'BadRequestException' });
    await append(...Array.from({ length: 1999 }, (_, i) => `f${i}`));
    expect(await between(1, 3)).toHaveLength(2000);
    await append('e');
    expect(await between(1, 4)).toHaveLength(2001);
  });

  it('filters an incremental scan by the columns of its last snapshot, as the Java library asks for', async () => {
    const test = await createTestTable();
    const { metadata } = await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    await appendFiles({ ...test, ...table, files: [dataFile('b')] });
    const schema = metadata.schemas[0]!;
    const later = { id: metadata['last-column-id'] + 1, name: 'later', required: false, type: 'long' };
    await test.catalog.commitTable('default', 'traces', {
      requirements: [],
      updates: [
        { action: 'add-schema', schema: { ...schema, fields: [...schema.fields, later] } },
        { action: 'set-current-schema', 'schema-id': -1 },
      ],
    });
    const files = Array.from({ length: 2000 }, (_, i) => dataFile(`f${i}`));
    const last = await appendFiles({ ...test, ...table, files });
    const request = {
      'start-snapshot-id': metadata['current-snapshot-id'],
      'end-snapshot-id': last.metadata['current-snapshot-id'],
      'use-snapshot-schema': true,
      filter: condition('not-null', 'later', undefined),
    };
    expect(await plannedFiles(createScanPlanner(test.store), test, request)).toHaveLength(2001);
  });

  it('refuses to look through very many snapshots', async () => {
    const test = await createTestTable();
    const { metadata } = await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    const snapshots = Array.from({ length: 1002 }, (_, i) => ({
      ...metadata.snapshots[0]!,
      'snapshot-id': i + 1,
      'parent-snapshot-id': i,
    }));
    const since = (id: number) =>
      createScanPlanner(test.store).plan(
        { ...metadata, snapshots },
        { 'start-snapshot-id': id, 'end-snapshot-id': 1002 },
      );
    expect(await since(2)).toMatchObject({ status: 'completed' });
    await expect(since(1)).rejects.toMatchObject({
      code: 'BadRequestException',
      message: expect.stringContaining('at most 1000 snapshots'),
    });
  });

  it('divides large plans, and remembers nothing', async () => {
    const test = await createTestTable();
    const files = (from: number): NewDataFile[] =>
      Array.from({ length: 1500 }, (_, i) => dataFile(`f${from + i}`, 1, from));
    for (const from of [10_000, 20_000, 30_000]) await appendFiles({ ...test, ...table, files: files(from) });
    const { metadata } = await test.catalog.loadTable('default', 'traces');
    const request = { select: ['x'.repeat(10_000)], 'case-sensitive': 'x'.repeat(10_000) as never };
    const plan = await createScanPlanner(test.store).plan(metadata, request);
    expect(plan).toMatchObject({ status: 'completed', 'plan-tasks': { length: 3 } });
    for (const task of plan['plan-tasks']!) expect(task.length).toBeLessThan(1000);
    const all = await Promise.all(
      plan['plan-tasks']!.map((task) => createScanPlanner(test.store).tasks(metadata, task)),
    );
    expect(all.flatMap((tasks) => tasks['file-scan-tasks']!)).toHaveLength(4500);
    const parts = plan['plan-tasks']!.map((task) => JSON.parse(Buffer.from(task, 'base64url').toString()));
    const manifests = parts.flatMap((part) => part.manifests);
    const forged = Buffer.from(JSON.stringify({ ...parts[0], manifests })).toString('base64url');
    await expect(createScanPlanner(test.store).tasks(metadata, forged)).rejects.toMatchObject({
      code: 'NoSuchPlanTaskException',
      message: expect.stringContaining('not made by this catalog'),
    });
  });

  it.each([
    ['a manifest', 'is too large', (bytes: number) => new Uint8Array(bytes)],
    ['a manifest', 'unpacks to far more', (bytes: number) => hugeRecord(20 * bytes)],
  ])('rejects a table with %s that %s, before it takes memory', async (_what, _why, content) => {
    const test = await createTestTable();
    await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    const { metadata } = await test.catalog.loadTable('default', 'traces');
    const [manifest] = await createManifestReader(test).list(currentSnapshot(metadata)!, metadata);
    test.store.objects.set(test.store.keyOf(manifest!['manifest-path']), content(17 << 20));
    await expect(createScanPlanner(test.store).plan(metadata, {})).rejects.toMatchObject({
      code: 'BadRequestException',
      message: expect.stringMatching(/can't read the manifest .* plan this scan in the client/),
    });
  });

  it('rejects a long filter for a manifest with very many files', async () => {
    const test = await createTestTable();
    const files = Array.from({ length: 2500 }, (_, i) => dataFile(`f${i}`, 1));
    const { metadata } = await commitOneManifest(test, files);
    const planner = createScanPlanner(test.store);
    const filterOf = (length: number) => condition('not-eq', 'trace_id', 'x'.repeat(length));
    expect((await planner.plan(metadata, { filter: filterOf(10_000) }))['file-scan-tasks']).toHaveLength(2500);
    await expect(planner.plan(metadata, { filter: filterOf(16_000) })).rejects.toMatchObject({
      code: 'BadRequestException',
      message: expect.stringContaining('2500 files in one manifest'),
    });
  });

  it.each([
    ['plan', { filter: condition('eq', 'none', 1) }, 'BadRequestException'],
    ['plan', { filter: { type: 'fly' } }, 'BadRequestException'],
    ['plan', { filter: { type: 'eq', term: 'trace_id' } }, 'BadRequestException'],
    ['plan', { filter: { type: 'starts-with', term: 'trace_id', values: [] } }, 'BadRequestException'],
    ['plan', { filter: condition('starts-with', 'start_time', 5) }, 'BadRequestException'],
    ['plan', { filter: condition('eq', 'trace_id', 'x'.repeat(20_000)) }, 'BadRequestException'],
    ['plan', { 'snapshot-id': 5 }, 'BadRequestException'],
    ['plan', { 'start-snapshot-id': 1, 'end-snapshot-id': 2 }, 'BadRequestException'],
    ['plan', { 'start-snapshot-id': 1 }, 'BadRequestException'],
    ['tasks', { 'plan-task': 'nonsense' }, 'NoSuchPlanTaskException'],
    [
      'tasks',
      { 'plan-task': Buffer.from('{"snapshot":1,"manifests":["x"],"request":{}}').toString('base64url') },
      'NoSuchPlanTaskException',
    ],
    ['tasks', {}, 'BadRequestException'],
  ])('rejects %s with %j: %s', async (route, body, type) => {
    const test = await createTestTable();
    const routes = createRestCatalogRoutes(test.catalog, { planner: createScanPlanner(test.store) });
    const path = `/v1/namespaces/default/tables/traces/${route}`;
    const answer = await routes({ method: 'POST', path, body: JSON.stringify(body) });
    expect(JSON.parse(answer.body).error).toMatchObject({ type, code: answer.status });
  });
});

describe('a filter', () => {
  const schema = new Schema([
    new Field('at', new TimestampMicrosecond(), true),
    new Field('n', new Int64(), true),
    new Field('s', new Utf8(), true),
  ]);
  type Row = Readonly<Record<'at' | 'n' | 's', Value | null>>;
  const types = { at: 'timestamp', n: 'long', s: 'string' } as const;

  /** Whether a filter is true for a row, as the specification says it. */
  function isTrue(filter: unknown, row: Row): boolean {
    const { type, left, right, child, term, value, values } = filter as Record<string, unknown>;
    if (type === 'and') return isTrue(left, row) && isTrue(right, row);
    if (type === 'or') return isTrue(left, row) || isTrue(right, row);
    const column = term as keyof Row;
    const found = row[column];
    if (type === 'is-null') return found === null;
    if (type === 'not-null') return found !== null;
    if (type === 'not') return !isTrue(child, row);
    if (found === null) return false;
    const literals = ((values as unknown[]) ?? [value]).map((one) => valueFromJson(types[column], one)!);
    const orders = literals.map((literal) => compareValues(found, literal));
    if (type === 'in') return orders.includes(0);
    if (type === 'not-in') return !orders.includes(0);
    if (type === 'starts-with') return String(found).startsWith(String(literals[0]));
    const [order] = orders as [number];
    return {
      lt: order < 0,
      'lt-eq': order <= 0,
      gt: order > 0,
      'gt-eq': order >= 0,
      eq: order === 0,
      'not-eq': order !== 0,
    }[type as string]!;
  }

  it('never leaves out a file with such rows, and is exact where partitions decide', async () => {
    const { int, pick } = createRandom(7);
    const { catalog } = await createTestCatalog();
    const partitionBy = { day: 'day(at)', tens: 'truncate[10](n)', start: 'truncate[1](s)', part: 'bucket[4](n)' };
    const { metadata } = await catalog.createTable('default', newTableRequest({ name: 't', schema, partitionBy }));
    const [spec] = metadata['partition-specs'];
    const dayUs = 24n * hourUs;
    const values: { readonly [C in keyof Row]: readonly Value[] } = {
      at: [-dayUs, -1n, 0n, 1n, dayUs - 1n, dayUs, dayUs + 1n, 5n * dayUs],
      n: [-11n, -10n, -1n, 0n, 9n, 10n, 11n, 25n],
      s: ['', 'a', 'ab', 'b', 'ba', 'é'],
    };
    const columns = ['at', 'n', 's'] as const;
    const leaf = (): object => {
      const term = pick(columns);
      const literal = () => valueToJson(types[term], pick(values[term]));
      const json = (value: unknown) => (typeof value === 'bigint' ? Number(value) : value);
      const type = pick([
        'lt',
        'lt-eq',
        'gt',
        'gt-eq',
        'eq',
        'not-eq',
        'in',
        'not-in',
        'is-null',
        'not-null',
        ...(term === 's' ? ['starts-with'] : []),
      ]);
      if (type.endsWith('null')) return { type, term };
      return type.endsWith('in')
        ? { type, term, values: [json(literal()), json(literal())] }
        : { type, term, value: json(literal()) };
    };
    const tree = (depth: number): object =>
      depth === 0 || int(10) < 3
        ? leaf()
        : { type: pick(['and', 'or']), left: tree(depth - 1), right: tree(depth - 1) };
    const sources = { day: 'at', tens: 'n', start: 's', part: 'n' } as const;
    const fileOf = (row: Row): DataFile =>
      ({
        ...dataFile('x'),
        content: 'data',
        'spec-id': 0,
        partition: spec!.fields.map(({ name, transform }) => {
          const column = sources[name as keyof typeof sources];
          return applyTransform(transform, types[column], row[column]);
        }),
      }) as never;
    let left = 0;
    for (let i = 0; i < 5000; i++) {
      const row = Object.fromEntries(columns.map((name) => [name, int(10) === 0 ? null : pick(values[name])])) as Row;
      const filter = tree(3);
      const may = mayMatchFilter(parseFilter(filter, metadata.schemas[0]!), fileOf(row), spec!);
      if (!may) left++;
      expect([filter, row, may || !isTrue(filter, row)]).toEqual([filter, row, true]);
    }
    expect(left).toBeGreaterThan(1000);
    // Whole days: engines don't look at these conditions again.
    for (const type of ['lt', 'gt-eq']) {
      const filter = condition(type, 'at', '1970-01-02T00:00:00.000000');
      for (const at of values.at) {
        const row = { at, n: 1n, s: 'a' };
        const may = mayMatchFilter(parseFilter(filter, metadata.schemas[0]!), fileOf(row), spec!);
        expect([type, at, may]).toEqual([type, at, isTrue(filter, row)]);
      }
    }
  });

  it('finds floating values as engines compare them: in their own precision, and NaN after all numbers', async () => {
    const { catalog } = await createTestCatalog();
    const fields = [{ id: 1, name: 'f', required: true, type: 'float' }];
    const { metadata } = await catalog.createTable('default', {
      name: 't',
      schema: { type: 'struct', 'schema-id': 0, fields },
      'partition-spec': {
        'spec-id': 0,
        fields: [{ 'source-id': 1, 'field-id': 1000, name: 'f', transform: 'identity' }],
      },
    });
    const may = (found: number, type: string, value: number) => {
      const file = { ...dataFile('x'), content: 'data', 'spec-id': 0, partition: [Math.fround(found)] } as never;
      return mayMatchFilter(
        parseFilter(condition(type, 'f', value), metadata.schemas[0]!),
        file,
        defaultSpec(metadata),
      );
    };
    expect([may(0.1, 'eq', 0.1), may(0.1, 'gt', 0.1), may(0.1, 'not-eq', 0.1)]).toEqual([true, false, false]);
    expect([may(Number.NaN, 'gt', 5), may(Number.NaN, 'not-eq', 5)]).toEqual([true, true]);
    expect([may(Number.NaN, 'lt', 5), may(Number.NaN, 'eq', 5)]).toEqual([false, false]);
  });
});

it.each([
  ['date', 20_000, '2024-10-04'],
  ['date', -1, '1969-12-31'],
  ['timestamp_ns', -1n, '1969-12-31T23:59:59.999999999'],
  ['timestamptz_ns', 1_000_000_001n, '1970-01-01T00:00:01.000000001+00:00'],
  ['time', 1n, '00:00:00.000001'],
  ['timestamp', -1n, '1969-12-31T23:59:59.999999'],
  ['timestamptz', 1_000_001n, '1970-01-01T00:00:01.000001+00:00'],
  ['decimal(9, 2)', -5n, '-0.05'],
  ['decimal(9, 0)', 12n, '12'],
  ['uuid', '00000000-0000-0000-0000-00000000000a', '00000000-0000-0000-0000-00000000000a'],
  ['binary', Buffer.from([10, 255]), '0AFF'],
  ['long', 5n, 5n],
  ['boolean', false, false],
] as [string, Value, unknown][])('a %s of %s is %s in JSON', (type, value, json) => {
  expect(valueToJson(type, value)).toEqual(json);
  expect(valueFromJson(type, json)).toEqual(value);
});
