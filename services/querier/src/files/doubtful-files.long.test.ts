import { readFile, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { type FileMetaData, readFooter, writeFooter } from '@signaldb/parquet';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeEach(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
});
afterEach(async () => {
  await querier.close();
  await world.close();
});

/**
 * Gives a file the wrong statistics that version 0.1.0 wrote for texts that begin with a byte-order mark: they are cut
 * and lack the mark.
 */
async function loseMarks(path: string, columns: readonly string[]): Promise<void> {
  const bytes = await readFile(path);
  const footer = await readFooter(bytes);
  const row_groups = footer.row_groups.map((group) => ({
    ...group,
    columns: group.columns.map((chunk) => {
      if (!columns.includes(chunk.meta_data.path_in_schema.join('.'))) return chunk;
      const statistics = { ...chunk.meta_data.statistics!, max_value: Buffer.from(`${'a'.repeat(60)}b`) };
      return { ...chunk, meta_data: { ...chunk.meta_data, statistics } };
    }),
  }));
  const old: FileMetaData = { ...footer, created_by: 'signaldb version 0.1.0', row_groups };
  const end = bytes.length - 8 - bytes.readUInt32LE(bytes.length - 8);
  const newFooter = writeFooter(old);
  // The writer has announced the file's size, so it has to stay the same.
  const padding = Buffer.alloc(bytes.length - end - newFooter.length);
  await writeFile(path, Buffer.concat([bytes.subarray(0, end), padding, newFooter]));
}

it('finds texts in files whose statistics are too low', async () => {
  const marked = `\ufeff${'a'.repeat(70)}`;
  const names = ['x', marked, 'b', 'a'];
  await world.write(
    'traces',
    tracesOf(names.map((name, i) => ({ trace: 'a', id: `${i + 1}`, name, attributes: { tags: [name], text: name } }))),
  );
  const [file] = world.hotFiles('default');
  await loseMarks(String(file!.path), ['name', 'span.text', 'span.tags.list.element']);
  for (const name of names) {
    for (const condition of [
      `name = '${name}'`,
      `name >= '${name}' AND name <= '${name}'`,
      `"span.text" IN ('${name}', 'y')`,
      `list_contains("span.tags", '${name}')`,
      `name LIKE '${name}%' AND length(name) = ${name.length}`,
    ]) {
      const { rows } = await querier.sql(`SELECT count(*) AS c FROM traces WHERE ${condition}`);
      expect({ condition, rows }).toEqual({ condition, rows: [{ c: 1n }] });
    }
    const { rows } = await querier.get({ kind: 'search', q: `{ name = "${name}" && span.text = "${name}" }` });
    expect(rows).toHaveLength(1);
  }
  const [most] = (await querier.sql('SELECT max(name) AS m, min("span.text") AS n FROM traces')).rows;
  expect([String(most!.m).replace('\ufeff', ''), most!.n]).toEqual([marked.slice(1), 'a']);
});
