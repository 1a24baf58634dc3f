import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { columnByName, createManifestReader, currentSchema, type DataFile, listFiles } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
/** Two files of spans; the numbers are their ids and values of the attribute `n`. */
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  for (const numbers of [
    [1, 2, 3, 4],
    [5, 6, 7, 8],
  ])
    await write(numbers);
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

async function write(numbers: readonly number[]): Promise<void> {
  const spans = numbers.map((n) => ({ trace: `a${n}`, id: String(n), at: BigInt(n), attributes: { n: n % 2 } }));
  await world.write('traces', tracesOf(spans));
  await world.commit();
  await world.forgetHot();
}

async function load() {
  const { metadata } = await world.catalog.loadTable('default', 'traces');
  const { data } = await listFiles(metadata, createManifestReader({ store: world.store }));
  return { metadata, data: data.map(({ file }) => file) };
}

/** Adds a delete file to the table, as another engine does. */
async function deleteRows(rows: string, about: Pick<DataFile, 'content'> & Partial<DataFile>): Promise<void> {
  const { metadata, data } = await load();
  const uriOf = (name: string) => `${metadata.location}/metadata/${metadata['last-sequence-number']}-${name}`;
  const path = join(world.dir, 'warehouse', world.store.keyOf(uriOf('deletes.parquet')));
  const database = openDatabase();
  await database.connect().run(`COPY (${rows}) TO '${path}' (FORMAT parquet)`);
  await database.close();
  await addDeleteFile(world, ['default', 'traces'], {
    'file-path': uriOf('deletes.parquet'),
    'file-size-in-bytes': (await stat(path)).size,
    'record-count': 1,
    'spec-id': 0,
    partition: data[0]!.partition,
    ...about,
  });
}

const ids = async (sql: string) => (await querier.sql(sql)).rows.map(({ id }) => Number(id));

it('are left out, whichever way another engine has deleted them', async () => {
  const all = 'SELECT span_id::INT AS id FROM traces ORDER BY id';
  expect(await ids(all)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  const { metadata, data } = await load();
  const uris = data.map((file) => file['file-path']);
  await deleteRows(
    `SELECT uri AS file_path, 1::BIGINT AS pos FROM (VALUES ('${uris[0]}'), ('${uris[1]}')) t(uri) ORDER BY uri`,
    { content: 'position-deletes' },
  );
  expect(await ids(all)).toEqual([1, 3, 4, 5, 7, 8]);
  const schema = currentSchema(metadata);
  const [id, attribute] = [columnByName(schema, 'span_id')!, columnByName(schema, 'span.n')!];
  const [{ span_id: seventh }] = (await querier.sql("SELECT span_id FROM traces WHERE span_id LIKE '%7'")).rows as [
    { span_id: string },
  ];
  await deleteRows(`SELECT '${seventh}' AS span_id, 1::BIGINT AS "span.n"`, {
    content: 'equality-deletes',
    'equality-ids': [id.id, attribute.id],
  });
  await write([7, 9]);
  expect(await ids(all)).toEqual([1, 3, 4, 5, 7, 8, 9]);
  expect(await ids('SELECT count(*) AS id FROM traces WHERE "span.n" = 1')).toEqual([5]);

  const search = await querier.get({ kind: 'search', q: '{}' });
  expect(search.rows.map((row) => Number(String(row.trace_id).slice(-1))).sort()).toEqual([1, 3, 4, 5, 7, 8, 9]);
  const range = { start: epochNs - 1_000_000_000n, end: epochNs + 1_000_000_000n };
  const metrics = await querier.get({ kind: 'metrics', q: '{} | count_over_time()', ...range, exemplars: 0 });
  expect(metrics.rows.flatMap(({ samples }) => [...(samples as Iterable<number>)])).toEqual([7]);
  const inThread = new TestQuerier(world, { engineThreadsMax: 1, engineThreadAfterMs: 0 }, join(world.dir, 'thread'));
  const found = await inThread.get({ kind: 'search', q: '{}' }).finally(() => inThread.close());
  expect(found.rows.map((row) => row.trace_id)).toEqual(search.rows.map((row) => row.trace_id));
  const spansOf = async (trace: string) => (await querier.get({ kind: 'trace', traceId: trace })).rows.length;
  expect(await Promise.all(['a1', 'a2', 'a6', 'a7', 'a8'].map(spansOf))).toEqual([1, 0, 0, 1, 1]);
});
