import { globSync, renameSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';
import { currentSnapshot } from '@signaldb/iceberg';
import { indexObjectOf, parseRoot, rootNameOf } from '../../../packages/storage/side-files/src/trace-index/index.ts';
import { until } from '../until.ts';
import { Twins } from './twins.ts';

const start = (Math.floor(Date.now() / 86_400_000) - 2) * 86_400;
const wantRollUps = [{ action: 'set-properties' as const, updates: { 'signaldb.wanted.rollUps': 'true' } }];

function jobsBetween(from: number, to: number): string {
  const spans = Array.from({ length: to - from }, (_, i) => {
    const [id, time] = [String(from + i + 1), `${start + 1 + ((from + i) % 3000)}000000000`];
    const ids = { traceId: id.padStart(32, '0'), spanId: id.padStart(16, '0') };
    return { ...ids, name: 'job', startTimeUnixNano: time, endTimeUnixNano: time };
  });
  return JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] });
}

it('rolls up an hour to which long jobs keep adding spans, and counts each span once', async () => {
  await using twins = new Twins([
    '--writer-maintenance-interval-ms=100',
    '--writer-merged-hours-bytes-max=0',
    '--writer-compact-files-min=1000',
    '--querier-engine-threads-max=0',
  ]);
  await twins.start();
  let sent = 0;
  async function send(count: number): Promise<void> {
    await twins.write('/v1/traces', { 'content-type': 'application/json' }, jobsBetween(sent, sent + count));
    sent += count;
    await twins.commit();
  }
  async function counted(): Promise<number> {
    const query = `start=${start - 3600}&end=${start + 7200}&step=3600&exemplars=0&q={} | count_over_time()`;
    const { text } = await twins.request('rolled', 'admin', `/api/metrics/query_range?${query}`);
    const samples: { value?: number }[] = JSON.parse(text).series[0].samples;
    return samples.reduce((sum, { value = 0 }) => sum + value, 0);
  }
  async function segments(): Promise<string[]> {
    const { location, properties } = (await twins.catalog.loadTable('rolled', 'traces')).metadata;
    const name = rootNameOf(properties);
    const bytes =
      name && (await twins.store.get(twins.store.keyOf(indexObjectOf(location, name))).catch(() => undefined));
    const { rollUps = [] } = bytes ? parseRoot(bytes) : {};
    return rollUps.filter(({ kind }) => kind === 'spans-1').map((segment) => segment.name);
  }

  await send(20_000);
  const [large] = globSync(`${fileURLToPath(twins.store.uri('rolled'))}/traces*/data/*/*.parquet`);
  await send(1);
  await twins.catalog.commitTable('rolled', 'traces', { requirements: [], updates: wantRollUps });
  const [first] = await until(
    () => send(1).then(segments),
    (names) => names.length > 0,
    120_000,
  );
  await send(1);
  renameSync(large!, `${large}.hidden`);
  expect(await counted()).toBe(sent);
  renameSync(`${large}.hidden`, large!);

  expect(await until(segments, (names) => names.length > 0 && !names.includes(first!), 120_000)).toHaveLength(1);
  expect(await counted()).toBe(sent);
});

it('combines the files of late spans without replacing those that are rolled up', async () => {
  await using twins = new Twins([
    '--writer-maintenance-interval-ms=200',
    '--writer-merged-hours-bytes-max=0',
    '--querier-engine-threads-max=0',
  ]);
  await twins.start();
  let sent = 0;
  async function send(count: number): Promise<void> {
    await twins.write('/v1/traces', { 'content-type': 'application/json' }, jobsBetween(sent, sent + count));
    sent += count;
    await twins.commit();
  }
  async function rolledUp(): Promise<number> {
    const query = `start=${start}&end=${start + 3600}&step=3600&q={} | count_over_time() with(exemplars=false, scan=false)`;
    const { text } = await twins.request('rolled', 'admin', `/api/metrics/query_range?${query}`);
    const samples: { value?: number }[] = JSON.parse(text).series?.[0]?.samples ?? [];
    return samples.reduce((sum, { value = 0 }) => sum + value, 0);
  }
  async function files(): Promise<number> {
    const { metadata } = await twins.catalog.loadTable('rolled', 'traces');
    return Number(currentSnapshot(metadata)!.summary['total-data-files']);
  }

  await send(20);
  await twins.catalog.commitTable('rolled', 'traces', { requirements: [], updates: wantRollUps });
  await send(20);
  await until(
    async () => [await files(), await rolledUp()],
    ([count, spans]) => count === 1 && spans === sent,
    20_000,
  );
  for (let round = 0; round < 3; round++) {
    await send(1);
    await send(1);
    await until(files, (count) => count <= 2, 60_000);
    expect([await files(), await rolledUp()]).toEqual([2, sent]);
  }
});
