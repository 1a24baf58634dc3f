import { expect, test } from '@jest/globals';
import { parseLogQuery } from '@signaldb/logql';
import type { LogGroup } from '../select/log-group.ts';
import { entriesOf, storeLines } from '../testing/store-lines.ts';
import { searchLogs } from './search-logs.ts';

const startNs = 1_767_225_600_000_000_000n;
const search = (query: string, groups: LogGroup[]) =>
  searchLogs(parseLogQuery(query), { groups, startNs, endNs: startNs + 100n, limit: 100, direction: 'forward' });

test('derives the labels of a stream once for all files with the same columns', async () => {
  const groups: LogGroup[] = [];
  for (const [i, metadata] of [{ user: 'a' }, { user: 'b' }, { user: 'c' }, { team: 'd' }].entries()) {
    const entries = [[startNs + BigInt(i), `line ${i}`, metadata as Record<string, string>] as const];
    groups.push(
      ...(await storeLines(
        ['a', 'b'].map((pod) => ({ labels: { pod }, entries })),
        'file',
      )),
    );
  }
  const found = await search('{pod="b"} |= "line"', groups);
  expect(found).toMatchObject(
    (await entriesOf(groups)).filter(({ stream }) => stream.get('pod') === 'b').map((entry) => ({ ...entry })),
  );
  expect(new Set(found.map(({ stream }) => stream)).size).toBe(2);
});

test('continues a page of long lines in the next batch', async () => {
  const entries = Array.from(
    { length: 30 },
    (_, i) => [startNs + BigInt(i), `${i}`.padEnd(200_000), { n: `${i}` }] as const,
  );
  const found = await search('{pod="a"}', await storeLines([{ labels: { pod: 'a' }, entries }]));
  expect(found.map(({ line, metadata }) => `${line.trim()} ${metadata.get('n')}`)).toEqual(
    entries.map((_, i) => `${i} ${i}`),
  );
  expect(new Set(found.map(({ stream }) => stream)).size).toBe(2);
});
