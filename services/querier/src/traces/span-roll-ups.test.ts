import { expect, it } from '@jest/globals';
import { policyOf } from '@signaldb/query-kit/policy';
import { writeSummary } from '@signaldb/side-files/summary';
import { parseMetricsQuery } from '@signaldb/traceql';
import { fileId, type TableFile } from '../files/table-file.ts';
import { firstHour, idsIn, indexedTable, nsAt, recentBatch, storedFile, tenantWith } from '../testing/indexed-table.ts';
import { hoursOfMetrics, openRollUps } from './span-roll-ups.ts';

const built = [storedFile('a', 0), storedFile('b', 1), storedFile('c', 2)];
const directory = writeSummary([{ info: { rows: [1, 10, 100] }, parts: {}, firstRowGroup: 0, rowGroups: 1 }]);

/** Hour 1 is outdated, hour 2 has a late file, and hour 0 has uncommitted spans. */
function open(content: Uint8Array | undefined, selectors?: string[]) {
  const files = [
    ...built.with(1, storedFile('b2', 1)),
    { ...storedFile('late', 2), sequenceNumber: 2 },
    recentBatch(0),
  ];
  const { table, context } = indexedTable({ built, files, segment: { kind: 'spans-1' }, content });
  const spans = { unopened: (_: unknown, { source }: TableFile) => fileId(source) };
  const tables = tenantWith({ traces: table }, selectors);
  return openRollUps({ ...context, spans } as unknown as Parameters<typeof openRollUps>[0], tables, { times: {} }, {});
}

it.each([
  ['stored', directory, [[[0, 2], 101, ['a', 'c']]], 'b2 batch:new late'],
  ['missing', undefined, [], 'a b2 batch:new c late'],
])('each span counts once if the segment is %s', async (_, content, expected, others) => {
  const { rollUps, rest } = await open(content);
  expect(await Promise.all(rollUps.map(async ({ hours, rows, files }) => [hours, rows, await files()]))).toEqual(
    expected,
  );
  expect(await idsIn(rest)).toBe(others);
});

it.each([[undefined], [['{namespace="shop"}']]])(
  'a roll-up has the selectors %j, also in its key for caches',
  async (selectors) => {
    const { summary, key } = (await open(directory, selectors)).rollUps[0]!;
    expect(summary.policy?.texts).toEqual(selectors);
    expect(key.split(' ').slice(1)).toEqual([`${firstHour},${firstHour + 2}`, policyOf(selectors)?.key ?? '']);
  },
);

it.each([
  ['{} | rate()', 1, undefined, true],
  ['{} | rate()', 0.75, undefined, false],
  ['{} | rate()', 3, 60n, true],
  ['{} | rate()', 3, 90n, false],
  ['{} | rate() with(time="end")', 3, 60n, false],
  ['{} | rate() with(time="end", lookback=24h)', 0.1, undefined, true],
  ['{} > {} | rate()', 3, 60n, false],
])('%s over %d hours, in steps of %s seconds, wants roll-ups: %s', (query, hours, step, expected) => {
  const range = { startNs: nsAt(0), endNs: nsAt(hours), ...(step ? { stepNs: step * 1_000_000_000n } : {}) };
  expect(hoursOfMetrics(parseMetricsQuery(query), range) !== undefined).toBe(expected);
});
