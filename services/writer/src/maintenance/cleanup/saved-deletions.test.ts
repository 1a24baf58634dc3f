import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { openListedTables } from '../../testing/listed-tables.ts';
import { SavedDeletions } from './saved-deletions.ts';

it.each<[version: number, properties: Record<string, string>, isResumed: boolean]>([
  [1, {}, true],
  [2, {}, false],
  [1, { 'gc.enabled': 'false' }, false],
])(
  'a list of version %d for a table with %j deletes no file that may be in use',
  async (version, properties, isResumed) => {
    await using tables = await openListedTables();
    const table = await tables.create('orders', properties);
    const [former] = await table.add([0, 0]);
    await table.remove([former!]);
    const unused = `${table.location}/data/${randomUUID()}.parquet`;
    const imported = `${table.location}/data/imported.parquet`;
    const ofNeighbour = `${table.location}2/data/${randomUUID()}.parquet`;
    const uris = [...(await tables.storedUris()), unused, imported, ofNeighbour];
    await table.maintain({}, async (context, maintained) => {
      const path = context.hotFiles.scratchPath();
      await writeFile(path, JSON.stringify({ version, uris }));
      const saved = new SavedDeletions(context, path);
      await saved.resume(maintained);
      await saved.save();
      expect(context.deletions.uris).toEqual(isResumed ? [unused] : []);
      expect(JSON.parse(await readFile(path, 'utf8'))).toEqual({ version: 1, uris: context.deletions.uris });
    });
  },
);
