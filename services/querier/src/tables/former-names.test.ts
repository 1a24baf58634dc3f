import { copyFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { withoutChecksums } from '@signaldb/iceberg/testing/without-checksums';
import { traceIdOf, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
/** A table as version 0.1.0 made it: the column `span.tags.element` beside the list `span.tags`. */
beforeAll(async () => {
  world = await TestWorld.open();
  world.hasFormerNames = true;
  await world.write(
    'traces',
    tracesOf([{ trace: 'a', id: '1', attributes: { tags: ['x', 'y'], tags_element: 'one' } }]),
  );
  await world.commit();
  await world.forgetHot();
  const root = join(world.dir, 'warehouse');
  for (const name of await readdir(root, { recursive: true })) {
    if (!/\.(json|parquet|avro)$/.test(name)) continue;
    const text = withoutChecksums(await readFile(join(root, name), 'latin1'));
    await writeFile(join(root, name), text.replaceAll('span.tags_element', 'span.tags.element'), 'latin1');
  }
  const location = (await world.catalog.loadTable('default', 'traces'))['metadata-location']!;
  const copy = location.replace(/[^/]+$/, '00099-copy.metadata.json');
  await copyFile(location.replace('file://', ''), copy.replace('file://', ''));
  await world.catalog.dropTable('default', 'traces');
  await world.catalog.registerTable('default', 'traces', copy);
  querier = new TestQuerier(world);
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it('shows an attribute by its key, though the catalog had to rename its column', async () => {
  const { rows } = await querier.sql('SELECT "span.tags.element" AS e, "span.tags"[2] AS t FROM traces');
  expect(rows).toEqual([{ e: 'one', t: 'y' }]);
  const [row] = (await querier.get({ kind: 'trace', traceId: 'a' })).rows;
  expect(row!['span.tags.element']).toBe('one');
  const found = await querier.get({ kind: 'search', q: '{ span.tags.element = "one" && span.tags = "x" }' });
  expect(found.rows.map(({ trace_id }) => trace_id)).toEqual([traceIdOf('a')]);
  const tags = await querier.get({ kind: 'tag_values', tag: 'span.tags.element' });
  expect(tags.rows).toEqual([{ type: 'string', value: 'one' }]);
});
