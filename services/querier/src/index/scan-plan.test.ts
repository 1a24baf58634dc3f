import { expect, it } from '@jest/globals';
import {
  firstHour,
  hoursBetween,
  type IndexedTable,
  idsIn,
  indexedTable,
  nsAt,
  recentBatch,
  storedFile,
} from '../testing/indexed-table.ts';
import { type RollUpOptions, type RuledOut, ScanPlan } from './scan-plan.ts';

const [a, b, c] = [storedFile('a', 0), storedFile('b', 1), storedFile('c', 2, 4)];
const built = [a, b, c];
const late = (uri: string, from: number, to?: number) => ({ ...storedFile(uri, from, to), sequenceNumber: 2 });
const deletes = [{ uri: '', bytes: 1 }];

it.each<[string, Partial<IndexedTable & RollUpOptions & { isAdditive: true }>, hours: number[], rest: string]>([
  ['no change', {}, [0, 1, 2, 3], ''],
  ['a rewritten manifest', { files: [c, b, a] }, [0, 1, 2, 3], ''],
  ['a late file', { files: [...built, storedFile('d', 1)] }, [0, 2, 3], 'b d'],
  ['a late file in merged hours', { files: [...built, storedFile('d', 3)] }, [0, 1], 'c d'],
  [
    'late files that only add',
    { files: [late('d', 1), ...built, late('e', 3)], isAdditive: true },
    [0, 1, 2, 3],
    'd e',
  ],
  ['deleted late rows', { files: [...built, { ...late('d', 1), deletes }], isAdditive: true }, [0, 1, 2, 3], 'd'],
  ['late and deleted rows', { files: [a, { ...b, deletes }, c, late('d', 1)], isAdditive: true }, [0, 2, 3], 'b d'],
  ['a late file that replaces one', { files: [a, c, late('d', 1)], isAdditive: true }, [0, 2, 3], 'd'],
  [
    'a late file that links hours',
    { files: [{ ...a, sequenceNumber: -1 }, b, c, late('d', 0, 2)], isAdditive: true },
    [2, 3],
    'a b d',
  ],
  ['a removed file', { files: [a, c] }, [0, 2, 3], ''],
  ['a replaced file', { files: [a, storedFile('d', 1), c] }, [0, 2, 3], 'd'],
  [
    'an overwritten file',
    { files: [a, { ...b, source: { kind: 'object', uri: 'b', stamp: '2' } }, c] },
    [0, 2, 3],
    'b (2)',
  ],
  [
    'a foreign file without times',
    { files: [...built, { ...b, times: {}, source: { kind: 'object', uri: 'd', stamp: '2' } }] },
    [],
    'a b c d (2)',
  ],
  ['deleted rows', { files: [a, { ...b, deletes: [{ uri: '', bytes: 1 }] }, c] }, [0, 2, 3], 'b'],
  ['uncommitted rows', { files: [...built, recentBatch(1)] }, [0, 2, 3], 'b batch:new'],
  [
    'uncommitted rows that only add',
    { files: [...built, recentBatch(1)], isAdditive: true },
    [0, 1, 2, 3],
    'batch:new',
  ],
  [
    'uncommitted rows far apart',
    { files: [...built, { ...recentBatch(0, 9), hours: [firstHour, firstHour + 8] }] },
    [1, 2, 3],
    'a batch:new',
  ],
  ['another kind', { segment: { kind: 'logs-2' } }, [], 'a b c'],
  ['changed columns', { segment: { kind: 'logs-1', revision: 'former' } }, [], 'a b c'],
  ['a range of one hour', { times: hoursBetween(1, 2) }, [1], 'a c'],
  ['a range that lacks the first instant', { times: { min: nsAt(0) + 1n } }, [1, 2, 3], 'a'],
  ['a range that lacks the last instant', { times: { max: nsAt(4) - 2n } }, [0, 1], 'c'],
  ['an unwanted hour', { isWanted: (hour) => hour !== firstHour + 3 }, [0, 1], 'c'],
  ['a rejected segment', { accepts: () => false }, [], 'a b c'],
])('with %s, each row is in the roll-up or in the rest', async (_, options, hours, ids) => {
  const { table, context } = indexedTable({ built, segment: { kind: 'logs-1' }, ...options });
  const plan = new ScanPlan(context, table);
  const kind = { name: 'logs-1', isAdditive: options.isAdditive ?? false };
  const segments = await plan.rollUps(kind, { times: hoursBetween(0, 4), ...options });
  const rest = plan.rest(segments);
  expect([segments.flatMap((one) => one.hours.map((hour) => hour - firstHour)), await idsIn(rest)]).toEqual([
    hours,
    ids,
  ]);
  // A query that loses the segments has each file once.
  const files = [...rest.files, ...(await plan.filesOf(segments, {}))];
  expect(await idsIn({ ...rest, files })).toBe(await idsIn(table));
});

it.each([nsAt(1), nsAt(2) - 1n])('finds the file of an outdated hour at %d', async (time) => {
  const { table, context } = indexedTable({ built, files: [a, storedFile('d', 1), c], segment: { kind: 'logs-1' } });
  const plan = new ScanPlan(context, table);
  const rest = plan.rest(await plan.rollUps({ name: 'logs-1' }, { times: {} }));
  expect(await idsIn(rest, { min: time, max: time })).toBe('d');
});

const without = (hours: number[], hit?: number): RuledOut => ({
  hours: hours.map((hour) => firstHour + hour),
  hits: hit === undefined ? [] : [{ min: nsAt(hit), max: nsAt(hit) }],
});

it.each<[string, RuledOut[], usedHours: number, ids: string, manifests: number]>([
  ['some hours', [without([0, 2])], 0, 'b c', 1],
  ['all hours', [without([0, 1, 2, 3])], 0, '', 0],
  ['all but a hit', [without([0, 1, 2, 3], 3)], 0, 'c', 1],
  ['a hit by another index', [without([0, 1, 2, 3], 1), without([1])], 0, '', 0],
  ['all but a hit in a rolled-up hour', [without([0, 1, 2, 3], 0)], 1, '', 0],
])('a query that rules out %s lists only the other files', async (_, ruledOut, usedHours, ids, manifests) => {
  const { table, context } = indexedTable({ built, segment: { kind: 'logs-1' } });
  const plan = new ScanPlan(context, table);
  const isWanted = (hour: number) => hour < firstHour + usedHours;
  const rest = plan.rest(await plan.rollUps({ name: 'logs-1' }, { times: {}, isWanted }), ruledOut);
  expect([await idsIn(rest), rest.manifests.length]).toEqual([ids, manifests]);
});
