import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { createLocalStore } from '@signaldb/object-store';
import { createFaultyStore } from '@signaldb/object-store/testing/faulty-store';
import { ParquetError } from '@signaldb/parquet';
import { collectGarbage } from '@signaldb/runtime/garbage';
import { stampFileOf, stampText } from '@signaldb/tables';
import { createCaches, forgetFiles } from './caches.ts';
import type { FileOrigins } from './fetch-file.ts';
import { SideFiles } from './side-files.ts';

const dir = await mkdtemp(join(tmpdir(), 'signaldb-side-files-'));
const store = createFaultyStore(createLocalStore({ dir, fsync: false }));
afterAll(() => rm(dir, { recursive: true }));

const kind = {
  name: 'wordIndex',
  open(bytes: Uint8Array) {
    if (bytes.length === 0) throw new ParquetError('damaged');
    return bytes[0];
  },
};

const fileOf = (key: string) => ({ source: { kind: 'object', uri: store.uri(key) } as const });

it.each<[string, string, (files: SideFiles, key: string) => Promise<unknown>]>([
  ['word index', '.words', (files, key) => files.get(fileOf(key), kind)],
  ['trace-id filter', '.trace-filter', (files, key) => files.get(fileOf(key), { ...kind, name: 'traceFilter' })],
  [
    'series index',
    '.series',
    async (files, key) => {
      const opened = await files.getInParts(fileOf(key), { name: 'seriesIndex', key }, async (read, onDamaged) => {
        const [first] = await read(0, 1);
        if (first === undefined) onDamaged(new Error('damaged'));
        return first === undefined ? undefined : { first, bytes: 1 };
      });
      return opened?.first;
    },
  ],
])(
  'finds a %s that compaction adds later, keeps it, and does without a damaged or unavailable one',
  async (_, suffix, read) => {
    let nowMs = 0;
    const origins = { store: store as FileOrigins['store'] } as FileOrigins;
    const caches = createCaches({ part: () => 10_000 });
    const reports: string[] = [];
    const onFallback = (...report: string[]) => void reports.push(report.join(' '));
    const files = new SideFiles({ origins, caches, onFallback, now: () => nowMs });
    const get = (key: string) => read(files, key);
    expect(await get('a.parquet')).toBeUndefined();
    await store.put(`a.parquet${suffix}`, Uint8Array.of(7));
    expect(await get('a.parquet')).toBeUndefined();
    nowMs += 61_000;
    expect(await get('a.parquet')).toBe(7);
    await store.delete([`a.parquet${suffix}`]);
    nowMs += 61_000;
    expect(await get('a.parquet')).toBe(7);
    await store.put(`b.parquet${suffix}`, new Uint8Array());
    expect(await get('b.parquet')).toBeUndefined();
    expect(reports).toEqual([expect.stringMatching(`^side_file_damaged .*b.parquet${suffix}: damaged$`)]);
    await store.put(`c.parquet${suffix}`, Uint8Array.of(8));
    store.fail('refuse', { times: 1 });
    expect(await get('c.parquet')).toBeUndefined();
    expect(reports.slice(1)).toEqual([expect.stringMatching('^side_file_unavailable ')]);
    nowMs += 3000;
    expect(await get('c.parquet')).toBe(8);
    forgetFiles(caches, () => true);
    expect(caches.traceFilters.bytes + caches.sideFiles.bytes).toBe(0);
  },
);

it('uses the side files of an imported file only if they have its stamp', async () => {
  const origins = { store: store as FileOrigins['store'] } as FileOrigins;
  const caches = createCaches({ part: () => 10_000 });
  const files = new SideFiles({ origins, caches });
  const get = (stamp: string) => files.get({ source: { ...fileOf('import.parquet').source, stamp } }, kind);
  await store.put('import.parquet.words', Uint8Array.of(1));
  expect(await get('unstamped')).toBeUndefined();
  await store.put(stampFileOf('import.parquet'), Buffer.from(stampText('first')));
  expect([await get('first'), await get('second')]).toEqual([1, undefined]);
  await store.put('import.parquet.words', Uint8Array.of(3));
  await store.put(stampFileOf('import.parquet'), Buffer.from(stampText('third')));
  expect(await get('third')).toBe(3);
});

it('keeps nothing of the query that has opened a cached side file', async () => {
  await store.put('kept', new Uint8Array([7]));
  const origins = { store: store as FileOrigins['store'] } as FileOrigins;
  const files = new SideFiles({ origins, caches: createCaches({ part: () => 10_000 }) });
  function open(query: { uses: number }) {
    return files.getOfIndex(
      store.uri('kept'),
      'directory',
      async (read, onDamaged) => ({ read, onDamaged, uses: ++query.uses }),
      () => 1,
    );
  }
  const query = await (async (own) => (await open(own)) && new WeakRef(own))({ uses: 0 });
  await nextTurn();
  collectGarbage();
  expect(query!.deref()).toBeUndefined();
  const cached = await open({ uses: 5 });
  expect([cached!.uses, ...(await cached!.read(0, 1))]).toEqual([1, 7]);
});
