import { randomUUID } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { Catalog } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { traceIndexProperty } from '../../../packages/storage/side-files/src/trace-index/index.ts';
import { backupTables } from '../../../services/flowctl/src/table-backup/backup-tables.ts';
import { restoreTables } from '../../../services/flowctl/src/table-backup/restore-tables.ts';
import { type Tenant, Twins } from './twins.ts';

const start = (Math.floor(Date.now() / 86_400_000) - 2) * 86_400;

/** Stores a span in each of five hours, and rolls them up in one tenant. */
async function fill(twins: Twins): Promise<void> {
  await twins.start();
  const spans = Array.from({ length: 5 }, (_, hour) => {
    const time = `${start + 3600 * hour + 60}000000000`;
    const ids = { traceId: time.padStart(32, '0'), spanId: '1'.repeat(16) };
    return { ...ids, name: 'job', startTimeUnixNano: time, endTimeUnixNano: time };
  });
  const body = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] });
  await twins.write('/v1/traces', { 'content-type': 'application/json' }, body);
  await twins.start();
  const updates = [{ action: 'set-properties' as const, updates: { 'signaldb.wanted.rollUps': 'true' } }];
  await twins.catalog.commitTable('rolled', 'traces', { requirements: [], updates });
  await twins.maintain(['roll-ups']);
}

async function count(twins: Twins, tenant: string, hints = ''): Promise<string> {
  const q = `{} | count_over_time() with(exemplars=false${hints})`;
  const query = new URLSearchParams({ q, start: `${start}`, end: `${start + 8 * 3600}`, step: '3600' });
  return (await twins.request(tenant as Tenant, 'admin', `/api/metrics/query_range?${query}`)).text;
}

it('restores the roll-ups of a table with it', async () => {
  await using twins = new Twins([]);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'signaldb-backup-'));
  await fill(twins);
  const { catalog, store, controlPlane: plane } = twins;
  const { signal } = new AbortController();
  const stores = { plane, catalog, store, backup: createLocalStore({ dir: folder.path }), signal, print() {} };
  await backupTables({ ...stores, tenant: 'rolled', waitMsMax: 0 });
  // Maintenance has replaced and deleted the pinned root before the table's turn.
  let isPinned = false;
  const slow: Catalog = Object.assign(Object.create(catalog), {
    commitTable: (...args: Parameters<Catalog['commitTable']>) => {
      isPinned = true;
      return catalog.commitTable(...args);
    },
    async loadTable(...args: Parameters<Catalog['loadTable']>) {
      const loaded = await catalog.loadTable(...args);
      const properties = { ...loaded.metadata.properties, [traceIndexProperty]: randomUUID() };
      return isPinned ? loaded : { ...loaded, metadata: { ...loaded.metadata, properties } };
    },
  });
  await backupTables({ ...stores, catalog: slow, tenant: 'rolled', waitMsMax: 0, keep: 1 });
  await restoreTables({ ...stores, tenant: 'rolled', into: 'copy', now: Date.now });
  const seriesOf = async (tenant: string, hints?: string) => JSON.parse(await count(twins, tenant, hints)).series;
  const whole = await seriesOf('raw');
  expect(await seriesOf('raw', ', scan=false')).not.toEqual(whole);
  expect(await seriesOf('copy', ', scan=false')).toEqual(whole);
  await twins.maintain(['roll-ups', 'orphans']);
  expect(await seriesOf('copy', ', scan=false')).toEqual(whole);
});

it('says in a time-out how many hours have no roll-up', async () => {
  await using twins = new Twins(['--router-query-timeout-ms=1']);
  await fill(twins);
  expect(await count(twins, 'raw')).toMatch(/took longer than 1 ms .*; 5 of its 5 hours have no roll-up/);
  expect(await count(twins, 'rolled')).not.toContain('roll-up');
  const search = `/api/search?q=%7B%7D&start=${start}&end=${start + 8 * 3600}`;
  expect((await twins.request('raw', 'admin', search)).text).toMatch(/took longer than 1 ms(?!.*roll-up)/);
});
