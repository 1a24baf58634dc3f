import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { appendFiles, planFiles, removeFiles } from '@signaldb/iceberg';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { type WriterConfig, writerConfig } from '../../config.ts';
import { maintainedTable } from '../../table/maintained-table.ts';
import { type Harness, openHarness } from '../../testing/harness.ts';
import { openListedTables } from '../../testing/listed-tables.ts';
import { withTools } from '../tools.ts';
import { backlogFigures, watchBacklog } from './backlog.ts';
import { isDue, maintainTable } from './maintain-table.ts';
import { type MaintainOptions, maintainTables } from './manual.ts';
import { Visits } from './visits.ts';

const dayMs = 86_400_000;
const schema = {
  type: 'struct' as const,
  'schema-id': 0,
  fields: [{ id: 1, name: 'n', type: 'long', required: false }],
};

let nowMs: number;
let harness: Harness;
let unusedKey: string;
/** A table with a file that it doesn't refer to, and that is old enough to be deleted. */
beforeEach(async () => {
  nowMs = Date.UTC(2026, 0, 1);
  harness = await openHarness({ now: () => nowMs });
  await harness.catalog.createNamespace('default');
  const { metadata } = await harness.catalog.createTable('default', { name: 'own', schema });
  unusedKey = `${harness.store.keyOf(metadata.location)}/data/unused.parquet`;
  await harness.store.put(unusedKey, Buffer.from('x'));
  nowMs += 4 * dayMs;
});
afterEach(() => harness.close());

/** Visits the table several times. Returns the error of each visit. */
async function visit(count: number, config: Partial<WriterConfig> = {}): Promise<unknown[]> {
  const { catalog, store } = harness;
  const data = {
    // The interval is shorter than a visit.
    config: { ...writerConfig.parse({}), encoderThreads: 0, orphanIntervalMs: 0.001, ...config },
    catalog,
    store,
    logger: createLogger({ level: 'silent' }),
    signal: new AbortController().signal,
    now: () => nowMs,
  };
  return withTools(data, async (context) => {
    const table = maintainedTable(context, 'default', 'own', await catalog.loadTable('default', 'own'));
    const visits = new Visits(0);
    const errors: unknown[] = [];
    for (let i = 0; i < count; i++) errors.push(await maintainTable(context, table, visits).catch((error) => error));
    return errors;
  });
}

it.each(['files', 'properties'])('a commit of %s during a visit makes another visit due', async (change) => {
  const { catalog, store } = harness;
  const config = { ...writerConfig.parse({}), encoderThreads: 0 };
  const logger = createLogger({ level: 'silent' });
  await withTools(
    { config, catalog, store, logger, signal: new AbortController().signal, now: () => nowMs },
    async (context) => {
      const table = maintainedTable(context, 'default', 'own', await catalog.loadTable('default', 'own'));
      const file = { 'file-path': store.uri(unusedKey), 'file-size-in-bytes': 1, 'record-count': 1, partition: [] };
      const updates = [{ action: 'set-properties' as const, updates: { wanted: 'true' } }];
      const commit = () =>
        change === 'files'
          ? appendFiles({ catalog, store, ns: 'default', table: 'own', files: [file] })
          : catalog.commitTable('default', 'own', { requirements: [], updates });
      let committed: Promise<unknown> | undefined;
      // The search for unused files comes after compaction.
      async function* list(prefix: string) {
        committed ??= commit();
        await committed;
        await table.state.refresh();
        yield* store.list(prefix);
      }
      const visits = new Visits(0);
      await maintainTable({ ...context, store: { ...store, list } }, table, visits);
      expect(isDue(table, visits)).toBe(true);
      await maintainTable(context, table, visits);
      expect(isDue(table, visits)).toBe(false);
    },
  );
});

it('a step is behind from its first failure until it has finished its work', async () => {
  const { catalog, store } = harness;
  const config = { ...writerConfig.parse({}), encoderThreads: 0, orphanIntervalMs: 0.001, deleteGraceMs: 0 };
  const data = { config, catalog, store, logger: createLogger({ level: 'silent' }), now: () => nowMs };
  await withTools({ ...data, signal: new AbortController().signal }, async (context) => {
    const table = maintainedTable(context, 'default', 'own', await catalog.loadTable('default', 'own'));
    const visits = new Visits(0);
    const tables = [{ tenant: 'default', name: 'own', visits }];
    const metrics = createMetrics();
    watchBacklog(metrics, () => tables);
    const list = () => {
      throw new Error('the store is away');
    };
    const fail = () =>
      expect(maintainTable({ ...context, store: { ...store, list } }, table, visits)).rejects.toThrow();
    await fail();
    visits.behindSinceMs.set('orphans', visits.behindSinceMs.get('orphans')! - 1_000_000_000);
    await fail();
    expect(backlogFigures(tables)).toEqual({ 'maintenance_behind.orphans of default.own': expect.closeTo(1e6, -3) });
    expect(await metrics.registry.metrics()).toMatch(/behind_seconds{table="user",step="orphans"} 100\d{4}\n/);
    await maintainTable(context, table, visits);
    expect(backlogFigures(tables)).toEqual({});
    expect(await metrics.registry.metrics()).not.toContain('behind_seconds{');
  });
});

const isStored = () =>
  harness.store.stat(unusedKey).then(
    () => true,
    () => false,
  );

it('a damaged table delays the deletion of unused files of other tables, and nothing else', async () => {
  const damaged = await harness.catalog.createTable('default', { name: 'damaged', schema });
  await harness.store.put(harness.store.keyOf(damaged['metadata-location']!), Buffer.from('{'));
  harness.forgetMetadata();
  expect(await visit(3)).toEqual([expect.objectContaining({ code: 'TableDamagedException' }), undefined, undefined]);
  expect(await isStored()).toBe(true);
});

it('a missing manifest of an older snapshot keeps unused files, and stops nothing else', async () => {
  const { catalog, store } = harness;
  const target = { catalog, store, ns: 'default', table: 'own' };
  const file = { 'file-path': store.uri(`${unusedKey}.old.parquet`), 'file-size-in-bytes': 1 };
  await appendFiles({ ...target, files: [{ ...file, 'record-count': 1, partition: [] }] });
  const manifests: string[] = [];
  for await (const { key } of store.list('default/')) if (/-m\d+\.avro$/.test(key)) manifests.push(key);
  const { metadata } = await catalog.loadTable('default', 'own');
  const { files } = await planFiles({ metadata, store });
  await removeFiles({ ...target, remove: files.map((one) => one.file) });
  const bytes = await store.get(manifests[0]!);
  await store.delete(manifests);
  expect(await visit(3, { deleteGraceMs: 0 })).toEqual(Array(3).fill(undefined));
  expect(await isStored()).toBe(true);
  await store.put(manifests[0]!, bytes);
  expect(await visit(3, { deleteGraceMs: 0 })).toEqual(Array(3).fill(undefined));
  expect(await isStored()).toBe(false);
});

it.each([
  [0, false],
  [3_600_000, true],
])('an unused file is kept for deleteGraceMs (%d), however often it is found', async (deleteGraceMs, isKept) => {
  expect(await visit(5, { deleteGraceMs })).toEqual(Array(5).fill(undefined));
  expect(await isStored()).toBe(isKept);
});

it('a dry run removes nothing, and a run only from the tables that it names', async () => {
  await using tables = await openListedTables();
  const [logs, traces] = [await tables.create('logs'), await tables.create('traces')];
  for (const table of [logs, logs, traces]) await table.add([0]);
  await tables.store.put(`${tables.store.keyOf(logs.location)}/data/unused.parquet`, Buffer.from('x'));
  tables.clock.hour = 100;
  const run = (options: Partial<MaintainOptions>) =>
    logs.maintain({ retention: '*=1h', snapshotsMin: 1 }, (context) =>
      maintainTables({
        ...context,
        signal: context.stopping,
        steps: ['retention', 'snapshots', 'orphans'],
        isDryRun: false,
        report() {},
        ...options,
      }),
    );
  const before = await tables.storedUris();
  await run({ isDryRun: true });
  await run({ tenant: 'other' });
  expect(await tables.storedUris()).toEqual(before);
  await run({ table: 'logs' });
  expect([(await logs.files()).length, (await traces.files()).length]).toEqual([0, 1]);
});

it('the dry run, the command and a writer agree on the total size limit', async () => {
  const settings = { retentionBytesMax: 7000 };
  async function filesAfter(run: (tables: Awaited<ReturnType<typeof openListedTables>>) => Promise<unknown>) {
    await using tables = await openListedTables();
    const all = [await tables.create('logs'), await tables.create('metrics_sum')];
    await all[0]!.add([1, 2, 3, 4, 5, 6]);
    await all[1]!.add([1, 2, 3]);
    await run(tables);
    return await Promise.all(all.map(async (table) => (await table.files()).length));
  }
  const reported: number[] = [];
  const byCommand = (isDryRun: boolean) =>
    filesAfter(async (tables) =>
      (await tables.create('orders')).maintain(settings, (context) =>
        maintainTables({
          ...context,
          signal: context.stopping,
          table: 'logs',
          steps: ['retention'],
          isDryRun,
          report: ({ count }) => reported.push(count),
        }),
      ),
    );
  expect([await byCommand(true), await byCommand(false), reported]).toEqual([
    [6, 3],
    [4, 3],
    [2, 2],
  ]);
  expect(await filesAfter(async (tables) => (await tables.start(settings)).writer.maintain())).toEqual([4, 3]);
});
