// What retention, erase and compaction do with the tables that restores leave, and with damaged files.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { currentSnapshot, damagedFilesOf, type TableUpdate } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { formatHold, retentionHoldProperty } from '@signaldb/tables';
import { type WriterConfig, writerConfig } from '../config.ts';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { eraseFromTable } from './erasure/erase.ts';
import { storedBytes } from './retention/retention.ts';

const dayMs = 86_400_000;
const replaced = 'traces_replaced_20260131120000';
let harness: Harness;
let shiftMs = 0;
let logs = 0;
const now = () => timeOfSpans() + shiftMs;
beforeEach(async () => {
  shiftMs = 0;
  harness = await openHarness({ now });
});
afterEach(() => harness.close());

/** Writes a file with one span for each value. */
async function write(values: string, tenant = 'default'): Promise<void> {
  const { client, writer } = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000 });
  const stream = openStream(client, { logId: `log-${logs++}`, epoch: 1 });
  await stream.opened;
  for (const [i, stringValue] of [...values].entries()) {
    stream.send(spansOf([i + 1], { tenant, spans: 1, attribute: { stringValue } }));
    stream.through(i + 1);
    await stream.acknowledged(i + 1, 'memory');
    await writer.flush();
  }
}

const metadataOf = async (name = 'traces', tenant = 'default') =>
  (await harness.catalog.loadTable(tenant, name)).metadata;
const rowsOf = async (name?: string, tenant?: string) =>
  Number(currentSnapshot(await metadataOf(name, tenant))!.summary['total-records']);
const update = (one: TableUpdate) =>
  harness.catalog.commitTable('default', 'traces', { requirements: [], updates: [one] });
const rename = (name: string) =>
  harness.catalog.renameTable({ namespace: 'default', name: 'traces' }, { namespace: 'default', name });
const maintain = async (config: Partial<WriterConfig>) => (await harness.start(config)).writer.maintain();

async function hold(days: number): Promise<number> {
  const bytes = storedBytes(await metadataOf())!;
  await update({
    action: 'set-properties',
    updates: { [retentionHoldProperty]: formatHold({ bytes, untilMs: now() + days * dayMs }) },
  });
  return bytes;
}

it.each<[retention: string, name: string, heldDays: number, rows: number]>([
  ['*=1d+1B', 'traces', 7, 1],
  ["*/traces=1d where span.k = 'a'", 'traces', Infinity, 1],
  ['*=1d', 'traces', 4, 0],
  ['*=1d', replaced, 0, 0],
  ["*/traces=1d where span.k = 'a'", replaced, 0, 0],
  [`default/*=1d, */${replaced}=forever`, replaced, 0, 1],
  ['*=1d', 'traces_replaced_by_me', 0, 1],
])('after 5 days with %s, %s with a hold of %d days has %i rows', async (retention, name, heldDays, rows) => {
  await write('a');
  if (heldDays > 0) await hold(heldDays);
  else await rename(name);
  shiftMs = 5 * dayMs;
  await maintain({ retention });
  expect(await rowsOf(name)).toBe(rows);
});

it('a restored table displaces no live rows', async () => {
  await write('a');
  await write('a', 'live');
  await maintain({ retentionBytesMax: Math.ceil(1.2 * (await hold(Infinity))) });
  expect([await rowsOf(), await rowsOf('traces', 'live')]).toEqual([1, 1]);
});

const erase = (value: string, table = 'traces') =>
  eraseFromTable({
    ...harness,
    config: { ...writerConfig.parse({}), encoderThreads: 0, deleteGraceMs: 0 },
    logger: createLogger({ level: 'silent' }),
    signal: new AbortController().signal,
    now,
    tenant: 'default',
    table,
    where: `"span.k" = '${value}'`,
    countRows: async () => 0,
  });

it('erase removes only matching rows, and names a replaced table until they are erased there too', async () => {
  await write('ab');
  await rename(replaced);
  await write('ac');
  const cases = [
    ['traces', { rows: 1, files: 1, left: [expect.stringContaining(replaced)] }, [1, 2]],
    [replaced, { rows: 1, files: 1 }, [1, 1]],
    ['traces', { rows: 0, files: 0 }, [1, 1]],
  ] as const;
  for (const [table, result, rows] of cases) {
    expect(await erase('a', table)).toEqual(result);
    expect([await rowsOf(), await rowsOf(replaced)]).toEqual(rows);
  }
});

it.each<[tag: string, minutes: number, outcome: string, isFileKept: boolean]>([
  ['signaldb-backup-1', 1, 'its tag expires in', true],
  ['signaldb-backup-1', 6, 'erased', false],
  ['audit', 1, 'remove them first', true],
])('erase with the tag %s of five minutes, after %i: %s', async (tag, minutes, outcome, isFileKept) => {
  await write('a');
  const [path] = await harness.files('default', 'traces');
  const id = (await metadataOf())['current-snapshot-id'];
  await update({
    action: 'set-snapshot-ref',
    'ref-name': tag,
    type: 'tag',
    'snapshot-id': id,
    'max-ref-age-ms': 300_000,
  });
  shiftMs = minutes * 60_000;
  expect(await erase('a').then(() => 'erased', String)).toContain(outcome);
  expect(existsSync(path!)).toBe(isFileKept);
});

it('neither compaction nor erase rewrites a damaged file, and the other files are compacted', async () => {
  await write('abc');
  const [path] = await harness.files('default', 'traces');
  const bytes = await readFile(path!);
  bytes[bytes.toString('latin1').search(/[0-9a-f]{16}/)]! ^= 1;
  await writeFile(path!, bytes);
  shiftMs = dayMs;
  await maintain({ compactFilesMin: 2 });
  const files = await harness.files('default', 'traces');
  expect([files.length, files.includes(path!)]).toEqual([2, true]);
  expect(damagedFilesOf((await metadataOf()).properties)).toEqual([`file://${path}`]);
  await expect(erase('a')).rejects.toThrow(`${path} is damaged`);
  await maintain({ retention: '*=1h' });
  expect(damagedFilesOf((await metadataOf()).properties)).toEqual([]);
});
