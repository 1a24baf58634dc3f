import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runCommits } from './commits.ts';

it('memory grows with commits only by what the budget reports', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-commits-'));
  try {
    expect(await runCommits({ dir, processes: 'one', commits: 160, onLine() {} }, () => {})).toEqual([]);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}, 600_000);
