import { expect, it } from '@jest/globals';
import { openListedTables } from '../../testing/listed-tables.ts';
import { chooseSmallFiles } from './choose-files.ts';

/** The sizes of an hour's files, oldest first. */
const sizes = [100, 9000, 100, 100, 100, 10, 100];

it.each([
  [0, [0, 2, 3, 4, 6]],
  [1_000_000, [0, 2, 3, 4, 6]],
  [20_000, [2, 3, 4]],
  [2500, [2, 3]],
])('with a size limit of %d, combines the files %j', async (retentionBytesMax, expected) => {
  await using tables = await openListedTables();
  const logs = await tables.create('logs');
  await logs.add(
    sizes.map(() => 0),
    undefined,
    [...sizes.keys()],
  );
  const files = (await logs.files()).map((file, i) => ({ ...file, 'file-size-in-bytes': sizes[i]! }));
  const chosen = await logs.maintain({ retentionBytesMax, compactFilesMin: 3 }, async (context, table) =>
    chooseSmallFiles(context, table, files.toReversed()),
  );
  expect(chosen?.map((file) => files.indexOf(file)).sort()).toEqual(expected);
});
