import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { pushScope } from '@signaldb/loki-streams';
import { openStream, sealed, timeOfSpans } from '../../testing/acceptor.ts';
import { openDuckDbReader } from '../../testing/duckdb.ts';
import { type Harness, openHarness, type StartedWriter } from '../../testing/harness.ts';

const dayMs = 86_400_000;
const still = { cutIntervalMs: 100_000_000, commitIntervalMs: 100_000_000, orphanIntervalMs: 0 };
let harness: Harness;
let shiftMs = 0;
beforeEach(async () => {
  shiftMs = 0;
  harness = await openHarness({ now: () => timeOfSpans() + shiftMs });
});
afterEach(() => harness.close());
const reader = await openDuckDbReader();
afterAll(() => reader.close());

/** By name: the severity, and the attribute `team`. A number doesn't fit the column, so it is in the overflow. */
const items: Record<string, readonly [severity: number, team?: string | number]> = {
  debug: [5, 'shop'],
  info: [9, 'shop'],
  audit: [5, 'audit'],
  without: [5],
  overflow: [9, 7],
};

/** Writes the items with the time at which the test began. */
async function write(started: StartedWriter, signal: 'logs' | 'metrics', logId = 'first', scope = '') {
  const rows = Object.entries(items).map(([name, [severityNumber, team]]) => {
    const value = typeof team === 'number' ? { intValue: team } : { stringValue: team };
    const attributes = team === undefined ? [] : [{ key: 'team', value }];
    return { name, severityNumber, point: { timeUnixNano: `${timeOfSpans()}000000`, attributes } };
  });
  const logRecords = rows.map(({ name, severityNumber, point }) => ({
    ...point,
    severityNumber,
    eventName: name,
    body: { stringValue: name === 'debug' ? 'level=debug' : 'a debug build has crashed' },
  }));
  const metrics = rows.map(({ name, point }) => ({ name, gauge: { dataPoints: [{ ...point, asInt: 1 }] } }));
  const request =
    signal === 'logs'
      ? { resourceLogs: [{ scopeLogs: [{ scope: { name: scope }, logRecords }] }] }
      : { resourceMetrics: [{ scopeMetrics: [{ metrics }] }] };
  await send(started, signal, request, logId);
}

async function send({ client, writer }: StartedWriter, signal: 'logs' | 'metrics', request: object, logId: string) {
  const stream = openStream(client, { logId, epoch: 1 });
  await stream.opened;
  stream.send(sealed(signal, [1], () => request)[0]!);
  stream.through(1);
  await stream.acknowledged(1, 'memory');
  await writer.flush();
  stream.finish();
  await stream.ended;
}

async function keptAfter(days: number, { writer }: StartedWriter, table = 'logs'): Promise<string> {
  shiftMs = days * dayMs;
  await writer.maintain();
  const files = await harness.files('default', table);
  if (files.length === 0) return '';
  const sql = `SELECT ${table === 'logs' ? 'event_name' : 'name'} FROM FILES ORDER BY 1`;
  return (await reader.query(files, sql)).flat().join(' ');
}

const all = 'audit debug info overflow without';

it.each([
  ['*=30d, */logs=3d where severity_number BETWEEN 1 AND 8', { 2.9: all, 4: 'info overflow', 31: '' }],
  ["*/logs=3d where log.team != 'audit'", { 4: 'audit without', 999: 'audit without' }],
  ['*/logs=3d where log.team IS NULL', { 4: 'audit debug info overflow' }],
  ["*=30d, */logs=1y where log.team = 'audit'", { 29: all, 31: 'audit without', 366: '' }],
  [
    "*=30d, */logs=3d where severity_number < 9, */logs=forever where log.team IS NOT DISTINCT FROM 'audit'",
    { 4: 'audit info overflow', 31: 'audit', 999: 'audit' },
  ],
  // A condition for all tenants keeps rows from the tenant's shorter one, and removes none of the tenant's others.
  [
    "default/*=90d, default/logs=3d where severity_number < 9, */logs=30d where event_name IN ('audit', 'info')",
    { 4: 'audit info overflow', 31: 'info overflow' },
  ],
  // Values are converted to the test's type. Numbers aren't ordered as strings.
  ['*/logs=3d where log.team = 7', { 4: 'audit debug info without' }],
  ["*/logs=3d where log.team IN ('7', 'audit')", { 4: 'debug info without' }],
  ['*/logs=3d where log.team > 5', { 4: 'audit debug info without' }],
  ["*/logs=3d where log.team > 'b'", { 4: 'audit overflow without' }],
  // A misspelt attribute, and one of another type.
  ["*=30d, */logs=1y where log.taem IS NOT DISTINCT FROM 'audit'", { 31: all }],
  ['*/logs=3d where log.taem IS NULL OR NOT log.team = 7', { 4: all }],
])('%s', async (retention, expected) => {
  const started = await harness.start({ ...still, retention });
  await write(started, 'logs');
  for (const [days, kept] of Object.entries(expected).sort(([a], [b]) => Number(a) - Number(b)))
    expect([days, await keptAfter(Number(days), started)]).toEqual([days, kept]);
});

it.each([
  ['*=30d, */logs=3d where severity_number BETWEEN 1 AND 8', 'audit info overflow without'],
  ['*=3d, */logs=30d where severity_number >= 17', 'audit info overflow without'],
])('keeps pushed lines whose level was guessed: %s', async (retention, kept) => {
  const started = await harness.start({ ...still, retention });
  await write(started, 'logs', 'first', pushScope);
  expect(await keptAfter(4, started)).toBe(kept);
  expect(await keptAfter(31, started)).toBe('');
});

it('removes series from metrics that are sorted', async () => {
  const started = await harness.start({ ...still, retention: "*/metrics_gauge=3d where name LIKE '%o%'" });
  await write(started, 'metrics');
  expect(await keptAfter(1, started, 'metrics_gauge')).toBe(all);
  expect(await keptAfter(4, started, 'metrics_gauge')).toBe('audit debug');
});

it('checks late rows and changed rules, but no file twice, also after a restart', async () => {
  const retention = '*/logs=3d where severity_number < 9';
  const first = await harness.start({ ...still, retention, compactFilesMin: 100 });
  await write(first, 'logs');
  expect(await keptAfter(4, first)).toBe('info overflow');
  await write(first, 'logs', 'late');
  expect(await keptAfter(5, first)).toBe('info info overflow overflow');
  for (const days of [6, 7]) await keptAfter(days, first);
  await first.writer.close();

  const progress = async () =>
    (await harness.catalog.loadTable('default', 'logs')).metadata.properties['signaldb.retention-progress'];
  const before = await progress();
  const second = await harness.start({ ...still, retention, compactFilesMin: 100 }, { name: 'second' });
  await keptAfter(8, second);
  expect([before, await progress()]).toEqual([expect.any(String), before]);
  await second.writer.close();

  const changed = await harness.start(
    { ...still, retention: "*/logs=3d where event_name = 'info'" },
    { name: 'third' },
  );
  expect(await keptAfter(8, changed)).toBe('overflow overflow');
});

it('goes by the age of each file, also within one commit', async () => {
  const started = await harness.start({ ...still, retention: '*/logs=3d where severity_number < 9' });
  const logRecords = [0, 2].map((hours) => ({
    timeUnixNano: `${timeOfSpans() + hours * 3_600_000}000000`,
    severityNumber: 5,
    eventName: `hour-${hours}`,
  }));
  await send(started, 'logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] }, 'first');
  expect(await keptAfter(3.05, started)).toBe('hour-2');
  expect(await keptAfter(3.15, started)).toBe('');
});

it('tests an attribute for which the table has no room', async () => {
  const started = await harness.start({ ...still, retention: "*/logs=3d where log.personal = 'yes'" });
  const others = Array.from({ length: 200 }, (_, i) => ({ key: `other.${i}`, value: { stringValue: 'x' } }));
  const logRecords = ['yes', 'no', undefined].map((stringValue) => ({
    timeUnixNano: `${timeOfSpans()}000000`,
    eventName: stringValue ?? 'without',
    attributes: [...others, ...(stringValue ? [{ key: 'personal', value: { stringValue } }] : [])],
  }));
  await send(started, 'logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] }, 'first');
  expect(await keptAfter(4, started)).toBe('no without');
});

it('tests a retired column as one without values', async () => {
  const retention = "*=7d, */logs=1y where log.audit IS NOT DISTINCT FROM 'yes'";
  const started = await harness.start({ ...still, retention });
  await write(started, 'logs');
  expect(await keptAfter(8, started)).toBe(all);
  const updates = { 'signaldb.retired-columns': '[["log.audit","string"]]' };
  await harness.catalog.commitTable('default', 'logs', {
    requirements: [],
    updates: [{ action: 'set-properties', updates }],
  });
  expect(await keptAfter(8, await harness.start({ ...still, retention }))).toBe('');
});

const [text, integer] = [(stringValue: string) => ({ stringValue }), (intValue: number) => ({ intValue })];

it.each<[string, object[][], string]>([
  ['= true', [[text('True')], [text('false')], [text('maybe')], [{ boolValue: true }], [integer(1)]], '0 2 3 4'],
  ['= 1.10', [[text('1.10')], [text('1.2')], [text('v1')], [{ doubleValue: 1.1 }], [integer(1)]], '0 2 3'],
  ["IN ('7', '1.10')", [[integer(7)], [integer(8)], [{ doubleValue: 1.1 }], [text('7')], [text('x')]], '0 2 3'],
  [
    "!= 'dev'",
    [[text('dev')], [text('prod'), text('dev')], [{ arrayValue: { values: [text('dev')] } }], [{}]],
    '1 2 3',
  ],
])('keeps the rows for which the test %s is true or in doubt', async (test, rows, kept) => {
  const started = await harness.start({ ...still, retention: `*=3d, */logs=forever where log.key ${test}` });
  const logRecords = rows.map((values, i) => ({
    timeUnixNano: `${timeOfSpans()}000000`,
    eventName: String(i),
    attributes: values.map((value) => ({ key: 'key', value })),
  }));
  await send(started, 'logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] }, 'first');
  expect(await keptAfter(4, started)).toBe(kept);
});
