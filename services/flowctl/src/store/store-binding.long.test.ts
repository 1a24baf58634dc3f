import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { newTableRequest, storeRecordKey } from '@signaldb/iceberg';
import { openLog } from '@signaldb/wal';
import { Field, Int64, Schema } from 'apache-arrow';
import { recordKind } from '../journal/journal-record.ts';
import { type RunningFlowctl, runFlowctl } from '../testing/running-flowctl.ts';

let dir: string;
const running: RunningFlowctl[] = [];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-binding-'));
});
afterEach(async () => {
  for (const flowctl of running.splice(0)) await flowctl.close();
  rmSync(dir, { recursive: true, force: true });
});

async function start(at = dir): Promise<RunningFlowctl> {
  const flowctl = await runFlowctl(at);
  running.push(flowctl);
  return flowctl;
}

/** Runs the control plane for a while. */
async function during(work: (flowctl: RunningFlowctl) => Promise<unknown> = async () => {}): Promise<void> {
  const flowctl = await start();
  await work(flowctl);
  await flowctl.close();
}

const request = (name: string) => newTableRequest({ name, schema: new Schema([new Field('n', new Int64())]) });
const create = async ({ catalog }: RunningFlowctl, name: string) => {
  if (!(await catalog.namespaceExists('default'))) await catalog.createNamespace('default');
  return catalog.createTable('default', request(name));
};
const commit = ({ catalog }: RunningFlowctl, value: string) =>
  catalog.commitTable('default', 'orders', {
    requirements: [],
    updates: [{ action: 'set-properties', updates: { value } }],
  });
const remove = (...path: string[]) => rmSync(join(dir, ...path), { recursive: true, force: true });
const refusal = (message: RegExp) => ({ code: 'STORE_MISMATCH', message: expect.stringMatching(message) });

describe('the control plane and its object store', () => {
  it('start empty, and again', async () => {
    await during();
    await during((flowctl) => create(flowctl, 'orders'));
    await during(async ({ catalog }) => expect(await catalog.listTables('default')).toEqual(['orders']));
    remove('flowctl');
    remove('warehouse');
    await during(async ({ catalog }) => expect(await catalog.listNamespaces()).toEqual([]));
  });

  it.each([
    ['as it was', () => {}],
    ['as an older version left it', () => remove('warehouse', storeRecordKey)],
  ])('refuse to start when the control plane’s directory is missing and the store is %s', async (_how, change) => {
    await during((flowctl) => create(flowctl, 'orders'));
    remove('flowctl');
    change();
    await expect(start()).rejects.toMatchObject(
      refusal(/control plane.* rebuild it from the object store with: signaldb restore/),
    );
    await expect(start()).rejects.toMatchObject(refusal(/control plane/));
  });

  it('refuse to start when the store is empty or another cluster’s', async () => {
    await during((flowctl) => create(flowctl, 'orders'));
    renameSync(join(dir, 'warehouse'), join(dir, 'away'));
    await expect(start()).rejects.toMatchObject(refusal(/has none of the 1 tables of this cluster/));
    remove('warehouse');
    const other = join(dir, 'other');
    await (await start(other)).close();
    renameSync(join(other, 'warehouse'), join(dir, 'warehouse'));
    await expect(start()).rejects.toMatchObject(
      refusal(/belongs to cluster \S+, and the control plane's state to cluster/),
    );
  });

  it('go on with a store that has no record yet', async () => {
    await during((flowctl) => create(flowctl, 'orders'));
    remove('warehouse', storeRecordKey);
    await during(async ({ catalog }) => expect(await catalog.listTables('default')).toEqual(['orders']));
  });
});

describe('an old copy of the control plane’s directory', () => {
  it.each<[string, (flowctl: RunningFlowctl) => Promise<unknown>]>([
    ['a commit', (flowctl) => commit(flowctl, 'new')],
    [
      'more commits than old metadata files are kept',
      async (flowctl) => {
        for (let i = 0; i < 25; i++) await commit(flowctl, String(i));
      },
    ],
    ['a new table', (flowctl) => create(flowctl, 'invoices')],
    ['a dropped table', ({ catalog }) => catalog.dropTable('default', 'orders', { purge: true })],
  ])('is rejected after %s', async (_what, change) => {
    const flowctl = await start();
    await create(flowctl, 'orders');
    await commit(flowctl, 'old');
    cpSync(join(dir, 'flowctl'), join(dir, 'backup'), { recursive: true });
    await change(flowctl);
    await flowctl.close();
    remove('flowctl');
    renameSync(join(dir, 'backup'), join(dir, 'flowctl'));
    await expect(start()).rejects.toMatchObject(refusal(/state is older than the object store.*signaldb restore/));
  });

  it('isn’t suspected because of a commit that was interrupted', async () => {
    let location = '';
    await during(async (flowctl) => {
      location = (await create(flowctl, 'orders'))['metadata-location']!.slice('file://'.length);
    });
    const name = '00001-11111111-1111-1111-1111-111111111111.metadata.json';
    const log = await openLog({ dir: join(dir, 'flowctl', 'journal') });
    const payload = Buffer.from(JSON.stringify({ name }));
    await log.append({ kind: recordKind.metadataFile, tenant: '', payload }).durable;
    await log.close();
    const metadata = JSON.parse(readFileSync(location, 'utf8'));
    const later = { ...metadata, 'last-updated-ms': Date.now() + 1000 };
    writeFileSync(join(dirname(location), name), JSON.stringify(later));
    await during(async ({ catalog }) => expect(await catalog.tableExists('default', 'orders')).toBe(true));
  });
});

describe('a moved data directory', () => {
  it('gives other engines the tables at their new place', async () => {
    await during(async (flowctl) => {
      await create(flowctl, 'orders');
      await commit(flowctl, 'kept');
    });
    const moved = join(dir, 'elsewhere', 'data');
    mkdirSync(moved, { recursive: true });
    for (const name of ['flowctl', 'warehouse']) renameSync(join(dir, name), join(moved, name));
    const { catalog } = await start(moved);
    const { metadata, 'metadata-location': location } = await catalog.loadTable('default', 'orders');
    expect(location).toContain(`file://${moved}/warehouse/default/orders-`);
    expect(metadata.location).toContain(`file://${moved}/warehouse/default/orders-`);
    expect(metadata.properties.value).toBe('kept');
  });
});
