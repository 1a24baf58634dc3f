// Roll-ups of metrics beside the writer's head and a table without any, and after their segments were damaged or lost.
import { globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';
import { wantedProperty } from '@signaldb/tables';
import { otlpMetric, otlpRequest } from '../../../packages/query/metric-engine/src/testing/otlp-points.ts';
import { Twins } from './twins.ts';

const hourMs = 3_600_000;

it('counts each sample once, with cells, with damaged segments and without any', async () => {
  await using twins = new Twins([]);
  await twins.start();
  const endMs = Math.floor(Date.now() / hourMs) * hourMs;
  const send = (kind: Parameters<typeof otlpMetric>[0], name: string, hoursAgo: number[]) => {
    const points = hoursAgo.map((ago) => ({ timeMs: endMs - ago * hourMs, asInt: 1, attributes: { pod: `p${ago}` } }));
    return twins.write(
      '/v1/metrics',
      { 'content-type': 'application/json' },
      JSON.stringify(otlpRequest({}, otlpMetric(kind, name, points))),
    );
  };
  await send('counter', 'c', [4.5, 2.5, 1.5]);
  await send('deltaCounter', 'd', [2.5, 1.5]);
  await send('gauge', 'g', [4.5]);
  await twins.commit();
  const updates = { [wantedProperty('rollUps')]: 'true' };
  await twins.catalog.commitTable('rolled', 'metrics_sum', {
    requirements: [],
    updates: [{ action: 'set-properties', updates }],
  });
  await twins.maintain(['roll-ups']);
  await send('counter', 'c', [1.25, 0]);

  async function ask(path: string, parameters: Record<string, string>) {
    const { text } = await twins.request(
      'rolled',
      'admin',
      `/prometheus/api/v1/${path}?${new URLSearchParams(parameters)}`,
    );
    expect(text).toContain('"success"');
    return JSON.parse(text).data;
  }
  const totalOf = async (name: string) =>
    (await ask('query', { query: `sum(sum_over_time(${name}[2d]))`, time: `${endMs / 1000}` })).result[0].value[1];
  async function expectAll(): Promise<void> {
    expect([await totalOf('c_total'), await totalOf('d_total'), await totalOf('g')]).toEqual(['5', '2', '1']);
    expect(await ask('label/pod/values', { 'match[]': 'c_total' })).toEqual(['p0', 'p1.25', 'p1.5', 'p2.5', 'p4.5']);
  }
  await expectAll();

  const inTable = (pattern: string) =>
    globSync(`${fileURLToPath(twins.store.uri('rolled'))}/metrics_sum*/${pattern}`).sort();
  const oldestHour = inTable('data/*')[0]!;
  await twins.start();
  renameSync(oldestHour, `${oldestHour}.hidden`);
  // The first uses the hour's cells, and the second skips the hour.
  expect([await totalOf('c_total'), await totalOf('d_total')]).toEqual(['5', '2']);
  renameSync(`${oldestHour}.hidden`, oldestHour);

  const segments = inTable('trace-index/*').filter((path) => readFileSync(path).includes('SDBCELL'));
  expect(segments.length).toBeGreaterThan(0);
  for (const path of segments) writeFileSync(path, readFileSync(path).fill(1, 0, 1000));
  await twins.start();
  await expectAll();
  for (const path of segments) rmSync(path);
  await expectAll();
}, 180_000);
