// Writers divide the hours of a large table among them, and take over those of a writer that is killed.
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { hoursOfSegment } from '../../../packages/storage/side-files/src/day-index/index.ts';
import { parseRoot, rootNameOf } from '../../../packages/storage/side-files/src/trace-index/index.ts';
import { type Cluster, startCluster } from '../cluster.ts';
import { signaldbCommand } from '../signaldb-command.ts';
import { attributesOf, sendOtlp } from '../teams/rows.ts';
import { firstAnswer, patientQueries, until } from '../until.ts';

const [hours, requests, spansPerRequest] = [12, 216, 10_000];
/** In seconds. The rows are in one day. */
const start = (Math.floor(Date.now() / 86_400_000) - 2) * 86_400;
const dir = mkdtempSync(join(tmpdir(), 'signaldb-divided-'));
let cluster: Cluster;

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
}, 60_000);

async function restart(writers: number, flags: object): Promise<void> {
  await cluster?.stop();
  cluster = await startCluster({ dir, ports: 'free', writers, flags: { ...flags, querier: [patientQueries] } });
  await cluster.ready(120_000);
}

function spansOf(request: number): object {
  const spans = Array.from({ length: spansPerRequest }, (_, i) => {
    const id = (1 + request * spansPerRequest + i).toString(16).padStart(16, '0');
    const time = `${start + 3600 * (request % hours) + 1 + (i % 3000)}000000000`;
    return { traceId: id + id, spanId: id, name: `get ${i % 20}`, startTimeUnixNano: time, endTimeUnixNano: time };
  });
  return {
    resourceSpans: [{ resource: { attributes: attributesOf({ 'service.name': 'cart' }) }, scopeSpans: [{ spans }] }],
  };
}

const catalogUri = () => `http://127.0.0.1:${cluster.ports.flowctlHttp}`;
const catalog = () => createRestCatalogClient({ uri: catalogUri() });
const metadataOf = async () => (await catalog().loadTable('default', 'traces')).metadata;

/** The hours of the day that have all kinds of roll-ups. */
async function rolledUp(): Promise<number[]> {
  const name = rootNameOf((await metadataOf()).properties);
  const [path] = globSync(join(cluster.storeFolder!, `**/default/traces*/trace-index/${name}`));
  const kinds = [...Map.groupBy((path && parseRoot(readFileSync(path)).rollUps) || [], ({ kind }) => kind).values()];
  const all = kinds.map((own) => new Set(own.flatMap(hoursOfSegment)));
  return [...Array(hours).keys()].filter((hour) => all.length > 1 && all.every((own) => own.has(start / 3600 + hour)));
}

async function countsByHour(): Promise<number[]> {
  const range = `start=${start}&end=${start + hours * 3600}&step=3600`;
  const url = `http://127.0.0.1:${cluster.ports.routerHttp}/api/metrics/query_range?exemplars=0&q={} | count_over_time()&${range}`;
  const { series } = JSON.parse(await (await fetch(url)).text());
  return series[0].samples.flatMap(({ value }: { value?: number }) => value || []);
}

it('leaves every third hour to the third writer, also beside erase and retention, until that is killed', async () => {
  const off = '--writer-maintenance-interval-ms=0';
  await restart(1, { writer: [off] });
  for (let request = 0; request < requests; request++)
    await firstAnswer(() => sendOtlp(cluster.ports, {}, { traces: spansOf(request) }));
  const isCommitted = async () =>
    (await metadataOf()).snapshots.at(-1)?.summary['total-records'] === `${requests * spansPerRequest}`;
  await until(isCommitted, Boolean, 120_000);

  // The first round begins when all writers know each other.
  const on = ['--writer-maintenance-interval-ms=15s', '--writer-all-tables-interval-ms=1s'];
  const keepsHours = '--writer-merged-hours-bytes-max=0';
  await restart(3, { writer: [...on, keepsHours], 'writer-3': [off] });
  const first = await until(rolledUp, ({ length }) => length >= 8, 400_000);
  await sleep(20_000);
  expect(await rolledUp()).toEqual(first);
  expect(new Set(first.map((hour) => hour % 3)).size).toBe(2);

  // The first hour has just expired. Without it, the table would be too small for roll-ups.
  const age = `${Math.floor(Date.now() / 1000) - start - 3610}s`;
  const updates = { 'signaldb.retention': age, 'signaldb.wanted.rollUps': 'true' };
  await catalog().commitTable('default', 'traces', {
    requirements: [],
    updates: [{ action: 'set-properties', updates }],
  });
  await signaldbCommand(
    cluster,
    ...['erase', 'default', 'traces', "name = 'get 3'", '--yes', '--writer-delete-grace-ms', '0'],
    ...['--store-url', cluster.store, '--flight-url', `grpc://127.0.0.1:${cluster.ports.routerFlight}`],
    ...['--control-plane-catalog-uri', catalogUri()],
  );
  await cluster.remove('writer-3');
  await until(rolledUp, (found) => found.length === hours - 1 && !found.includes(0), 400_000);
  const kept = (requests * spansPerRequest * 19) / 20 / hours;
  expect(await firstAnswer(countsByHour)).toEqual(Array(hours - 1).fill(kept));
  expect((await metadataOf()).snapshots.at(-1)?.summary['total-records']).toBe(`${kept * (hours - 1)}`);
}, 1_200_000);
