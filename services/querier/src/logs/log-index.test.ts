import { expect, it } from '@jest/globals';
import type { RollUpReader } from '@signaldb/log-engine';
import { logIdsBuilder } from '@signaldb/log-engine/build-ids';
import { logCountsBuilder } from '@signaldb/log-engine/build-roll-up';
import { buildDay, planOfQuery } from '@signaldb/log-engine/testing/segments';
import { rollUpFileOf } from '@signaldb/log-engine/testing/store-lines';
import {
  firstHour,
  hoursBetween,
  type IndexedTable,
  idsIn,
  indexedTable,
  nsAt,
  recentBatch,
  storedFile,
  tenantWith,
} from '../testing/indexed-table.ts';
import { LogIndex } from './log-index.ts';

const [id, otherId] = ['0123456789abcdef', 'fedcba9876543210'];
/** Each namespace has the file of one hour. */
const built = [storedFile('shop', 0), storedFile('bank', 1)];
const files = [
  await rollUpFileOf([{ labels: { namespace: 'shop' }, entries: [[nsAt(0), 'started']] }]),
  await rollUpFileOf([{ labels: { namespace: 'bank' }, entries: [[nsAt(1), `paid ${id}`]] }]),
];
const counts = { segment: { kind: 'logs-2' }, content: (await buildDay(logCountsBuilder, files)).bytes };
const ids = { segment: { kind: 'log-ids-1' }, content: (await buildDay(logIdsBuilder, files)).bytes };
const times = hoursBetween(0.5, 3);

type Options = Omit<IndexedTable, 'built'> & { selectors?: string[]; hasTenantLabel?: boolean };

function indexOf(options: Options): LogIndex {
  const { table, context } = indexedTable({ built, ...options });
  return new LogIndex(context, { ...tenantWith({ logs: table }, options.selectors), tenant: otherId }, options);
}

const all = '{namespace=~".+"}';

it.each<[string, string, Options]>([
  [all, 'bank shop', counts],
  [all, 'shop', { ...counts, selectors: ['{namespace="shop"}'] }],
  ['{namespace="bank"}', 'bank', counts],
  ['{namespace="bank"}', '', { ...counts, selectors: ['{namespace="shop"}'] }],
  ['{namespace="bank"}', 'bank shop', { ...counts, content: undefined }],
  ['{namespace="none"}', 'bank late', { ...counts, files: [...built, storedFile('late', 1)] }],
  ['{namespace="none"}', 'batch:new shop', { ...counts, files: [...built, recentBatch(0)] }],
  [`{__tenant_id__="${otherId}"}`, 'bank shop', { ...counts, hasTenantLabel: true }],
  [`{__tenant_id__="${otherId}"}`, '', counts],
  [`${all} |= "${id}"`, 'bank', ids],
  [`${all} != "${id}"`, 'bank shop', ids],
  [`${all} |= "${otherId}"`, '', ids],
  [`${all} |= "${otherId}"`, 'bank shop', { ...ids, content: undefined }],
  [`${all} |= "${otherId}"`, 'bank shop', { ...ids, hasTenantLabel: true }],
])('%s reads the files %j (case %#)', async (query, expected, options) => {
  expect(await idsIn(await indexOf(options).filesToOpen({ plan: planOfQuery(query), times }))).toBe(expected);
});

it.each<[string, Partial<RollUpReader>, all: string, ofShop: string]>([
  ['adds the roll-up', {}, '', ''],
  // After using all roll-ups, it doesn't ask them for the streams of the remaining hours.
  ['divides an hour', { isWanted: (hour) => hour === firstHour }, 'bank', 'bank'],
  ['declines the roll-up', { open: async () => undefined }, 'bank shop', 'shop'],
  ['fails to add it', { open: async () => async () => false }, 'bank shop', 'shop'],
])('a query that %s gets the other files', async (_, reader, ...expected) => {
  const rollUps = { isWanted: () => true, open: async () => async () => true, ...reader };
  const idsOf = async (query: string) =>
    idsIn(await indexOf(counts).filesToOpen({ plan: planOfQuery(query), times, rollUps }));
  expect([await idsOf(all), await idsOf('{namespace="shop"}')]).toEqual(expected);
});

it('gives cached results a source for each hour of a roll-up, and for each other file', async () => {
  const sources = await indexOf({ ...counts, files: [...built, recentBatch(2)] }).sourcesIn(hoursBetween(0, 3));
  expect(sources.map((source) => source.times)).toEqual([0, 1, 2].map((hour) => hoursBetween(hour, hour + 1)));
});
