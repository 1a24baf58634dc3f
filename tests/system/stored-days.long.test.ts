// A query costs what it selects, however many days the bucket has.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type SlowStore, startSlowStore } from '../../bench/slow-store.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { isShort } from './short-form.ts';
import { ask, questionsOf, timelessQuestionsOf } from './stored-days/questions.ts';
import { commitEachRequest, keepFiles, sendDay } from './stored-days/requests.ts';
import { day, hour } from './stored-days/rows.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-stored-days-'));
// A querier preloads the last day whenever it is first idle, so older data keeps the counts apart from that.
const end = Math.floor(Date.now() / 1000 / day) * day - 4 * day + 12 * hour;
const monthOf = (days: number) => ({ end, days, filesPerHour: { traces: 1, logs: 1 } });
const tenants = { one: monthOf(1), many: monthOf(isShort ? 4 : 10) };
const recent = { start: end - 900, end };
let store: SlowStore;
let cluster: Cluster;
let url: string;

beforeAll(async () => {
  store = await startSlowStore(dir, 0);
  // Only the querier's reads are counted.
  const environment = (name: string) => ({
    ...(name === 'querier' ? store.env : store.directEnv),
    ...keepFiles,
    ...commitEachRequest,
  });
  cluster = await startCluster({ dir, ports: 'free', isPatient: true, storeFlags: [], environment });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  const catalogUrl = `http://127.0.0.1:${cluster.ports.flowctlHttp}`;
  for (const [tenant, month] of Object.entries(tenants))
    for (let daysAgo = month.days - 1; daysAgo >= 0; daysAgo--)
      await sendDay({ otlpHttpUrl: url, tempoUrl: url, catalogUrl, tenant }, month, daysAgo);
  // The querier's warm-up reads each table's manifest list at a time of its own. Queries of an empty range do so first.
  for (const tenant of Object.keys(tenants))
    for (const path of [
      'api/search?q={}',
      'loki/api/v1/query_range?query={a="b"}',
      'prometheus/api/v1/series?match[]={a="b"}',
    ]) {
      const range = `start=${end + 2 * day}&end=${end + 2 * day + hour}`;
      const response = await fetch(`${url}/${path}&${range}`, { headers: { 'x-scope-orgid': tenant } });
      expect([path, response.status, await response.text()]).toEqual([path, 200, expect.any(String)]);
    }
});

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  await store?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

async function costOf(tenant: keyof typeof tenants, name: string) {
  store.take();
  await ask(url, tenant, questionsOf(tenants[tenant], recent)[name]!);
  const { objects, bytes, repeatedBytes } = store.take(new RegExp(`/${tenant}/.*\\.(parquet|avro)`));
  // On a busy machine, a request may be hedged.
  return { objects, bytes: bytes - repeatedBytes };
}

const names = Object.keys(questionsOf(tenants.one, recent));

it('reads as much for the last 15 minutes of many days as for those of one', async () => {
  // Queries share what they read, so the sums up to each query are compared.
  const sums = { one: { objects: 0, bytes: 0 }, many: { objects: 0, bytes: 0 } };
  const dearer = [];
  for (const name of names) {
    for (const tenant of ['one', 'many'] as const) {
      const { objects, bytes } = await costOf(tenant, name);
      sums[tenant] = { objects: sums[tenant].objects + objects, bytes: sums[tenant].bytes + bytes };
    }
    if (sums.many.objects > 1.2 * sums.one.objects || sums.many.bytes > 1.2 * sums.one.bytes)
      dearer.push(`${name}: ${JSON.stringify(sums)}`);
  }
  expect(sums.one.bytes).toBeGreaterThan(0);
  expect(dearer).toEqual([]);
});

it('fetches nothing for the same queries after a restart', async () => {
  await cluster.process('querier').kill('SIGTERM');
  cluster.process('querier').start();
  await cluster.ready();
  for (const name of names) expect([name, (await costOf('many', name)).bytes]).toEqual([name, 0]);
});

const overAllDays = {
  ...timelessQuestionsOf(tenants.many),
  ...questionsOf(tenants.many, { start: end - tenants.many.days * day, end }),
};

it.each(Object.keys(overAllDays))("has the generator's result over all days: %s", async (name) => {
  await expect(ask(url, 'many', overAllDays[name]!)).resolves.toBeDefined();
});
