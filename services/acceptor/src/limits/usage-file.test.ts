import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { Usage } from './usage.ts';
import { openUsageFile } from './usage-file.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-usage-'));
afterAll(() => rmSync(dir, { recursive: true }));

test('reads a file of format 1', async () => {
  const records = [
    { tenant: 'shop', active: { limit: 'activeSeries', entries: 'AQAAAAIAAAADAAAA' } },
    { tenant: 'shop', partial: { request: 'r', rejected: 'BQ==' } },
  ];
  writeFileSync(join(dir, 'tenant-usage-1.jsonl'), `${JSON.stringify(records)}\n`);
  const usage = new Usage({ limitsOf: () => ({}), nowMs: () => 600_000, repeatMsMax: 600_000 });
  await openUsageFile(dir, usage, createLogger({ level: 'silent' }));

  expect(usage.cardinalityOf('shop', 'activeSeries').active.minuteOf(1, 2)).toBe(7);
  expect(usage.rejectedOf('shop', () => 'r')?.entries).toEqual([0, 2]);
});
