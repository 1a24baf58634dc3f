// Statements on logs read only the files and rows that the word indexes name, and their results lack no row.
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { epochNs, traceIdOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;

const write = (records: readonly object[]) => {
  const logRecords = records.map((record, i) => ({ timeUnixNano: String(epochNs + BigInt(i)), ...record }));
  return world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
};
const line = (stringValue: string, trace?: string) => ({ body: { stringValue }, traceId: trace && traceIdOf(trace) });

/** A committed file of three blocks, one without an index, and an uncommitted one. */
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  const many = Array.from({ length: 8200 }, () => line('request completed'));
  many[0] = many[4095] = many[8192] = line('Message QUARANTINED', 'a1');
  many[4096] = many[8191] = line('İstanbul ΟΔΟΣ', 'b2');
  await write(many);
  await write([line('unindexed and quarantined')]);
  await world.commit();
  const sideFiles = [];
  for await (const object of world.store.list('')) if (object.key.endsWith('.words')) sideFiles.push(object);
  await world.store.delete([sideFiles.reduce((a, b) => (a.size < b.size ? a : b)).key]);
  await write([{ body: { bytesValue: Buffer.from('payment declined').toString('base64') }, traceId: traceIdOf('a1') }]);
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it.each<[sql: string, files: number, rows: number]>([
  [`FROM search_logs('rantine')`, 2, 4],
  [`FROM search_logs(words := 'quarantined  ' || 'message')`, 2, 3],
  [`FROM search_logs('istanbul οδοσ')`, 2, 2],
  [`FROM search_logs('declined')`, 2, 1],
  [`FROM search_logs('absent')`, 1, 0],
  [`FROM search_logs('de')`, 3, 2],
  [`FROM search_logs(NULL)`, 3, 0],
  [`FROM search_logs('declined') UNION ALL FROM search_logs('istanbul')`, 3, 3],
  [`SELECT time FROM search_logs('absent') UNION ALL SELECT time FROM logs`, 3, 8202],
  [`FROM search_logs(CASE WHEN random() < 2 THEN 'declined' END)`, 3, 1],
  [`FROM logs_of_trace('A1')`, 3, 4],
  [`FROM logs_of_trace('b2')`, 2, 2],
  [`FROM logs WHERE trace_id IN ('${traceIdOf('b2')}', '${traceIdOf('c3')}')`, 2, 2],
])('%s', async (sql, files, rows) => {
  const answer = await querier.sql(sql);
  expect([answer.outcome.metrics.inspectedFiles, answer.rows.length]).toEqual([files, rows]);
});

it('tells DuckDB the rows', async () => {
  const { rows } = await querier.sql(`EXPLAIN FROM search_logs('istanbul')`);
  expect(JSON.stringify(rows)).toContain('file_row_number');
});
