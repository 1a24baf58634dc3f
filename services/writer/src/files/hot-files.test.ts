import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { EncodedFile } from '@signaldb/parquet';
import { createLogger } from '@signaldb/runtime';
import { ByteBudget } from '../pacing/byte-budget.ts';
import { type HotFileOrigin, openHotFiles } from './hot-files.ts';

it('purges at once if queries are no longer told about the files to delete', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'signaldb-hot-'));
  const logger = createLogger({ level: 'silent' });
  const files = await openHotFiles({ dir: dir.path, graceMs: 60_000, budget: new ByteBudget(1000), logger });
  const add = () => files.add({ bytes: new Uint8Array(8), rows: 1 } as EncodedFile, {} as HotFileOrigin);
  const [dropped, committed] = [await add(), await add()];
  files.retire([dropped], false);
  const purged = files.purge(0);
  files.retire([committed], true);
  await nextTurn();
  expect(files.pathOf(dropped.name)).toBeUndefined();
  await purged;
  expect([dropped, committed].map(({ path }) => existsSync(path))).toEqual([false, true]);
});
