import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { createManifestReader } from '@signaldb/iceberg';
import { querierConfig } from '../config.ts';
import { createCaches } from '../files/caches.ts';
import { FileAccess } from '../files/file-access.ts';
import { LocalFiles } from '../files/local-files.ts';
import { fileId } from '../files/table-file.ts';
import { Outcome } from '../query/outcome.ts';
import { tracesOf } from '../testing/spans.ts';
import { TestWorld } from '../testing/test-world.ts';
import { createTableReader } from './create-table-reader.ts';
import type { IsGone } from './listed-files.ts';
import { TailMovedError } from './listed-rows.ts';
import { TableReader, type TableReaderOptions } from './table-reader.ts';

it('takes a file as unused only from the end of its query on, however long that runs', async () => {
  const world = await TestWorld.open();
  let nowMs = 0;
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  try {
    await world.write('traces', tracesOf([{ trace: 'a', id: '1' }]));
    const origins = { store: world.store, clients: world.cluster };
    const localFiles = new LocalFiles({ dir: join(world.dir, 'cache'), origins, bytesMax: 1 });
    const gone: IsGone[] = [];
    const reader = createTableReader({
      config: querierConfig.parse({}),
      catalog: world.catalog,
      store: world.store,
      access: new FileAccess({ origins, localFiles, caches: createCaches({ part: () => 1 }) }),
      peers: world.cluster,
      manifests: createManifestReader({ store: world.store, cacheBytesMax: 0 }),
      onFilesGone: (isGone) => gone.push(isGone),
    });
    const open = (table: string) => reader.open({ tenant: 'default', tables: [table], times: {} }, new Outcome());
    const otherQueryAfter = async (seconds: number) => {
      nowMs += seconds * 1000;
      (await open('logs')).close();
      await nextTurn();
    };
    const slow = await open('traces');
    const id = fileId(slow.tables.get('traces')!.files[0]!.source);
    await otherQueryAfter(60);
    expect(gone).toEqual([]);
    slow.close();
    await otherQueryAfter(60);
    expect(gone.map((isGone) => isGone(id))).toEqual([true]);
  } finally {
    clock.mockRestore();
    await world.close();
  }
});

it('lists rows again that have moved, also if the barrier has used up the time for waiting', async () => {
  let [nowMs, barriers] = [0, 0];
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  async function tail() {
    nowMs += 31_000;
    throw ++barriers === 1 ? new TailMovedError('committed in part') : new Error('the second barrier');
  }
  const reader = new TableReader({ barrier: { tail }, logMoveWaitMsMax: 30_000 } as unknown as TableReaderOptions);
  const opened = reader.open({ tenant: 'default', tables: ['traces'], times: {} }, new Outcome());
  await expect(opened.finally(() => clock.mockRestore())).rejects.toThrow('the second barrier');
});
