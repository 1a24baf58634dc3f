import { expect, it } from '@jest/globals';
import { WriteJournal } from './write-journal.ts';

it('lists each write once, and only the latest ones', () => {
  const journal = new WriteJournal(20_000);
  const add = (table: string, lsn: number, acceptedMs = 1) =>
    journal.add(table, `key ${lsn}`, { logId: 'a', lsn, acceptedMs });
  const lsns = (table: string, cursor: string) => journal.after(table, cursor)?.logs[0]?.lsns;
  add('quiet', 1);
  const { cursor } = journal.after('quiet', '')!;
  expect(lsns('quiet', cursor)).toBeUndefined();
  add('quiet', 2);
  expect([lsns('quiet', cursor), lsns('quiet', 'another process:1')]).toEqual([[2], [1, 2]]);
  add('quiet', 3, 3_600_000);
  expect(lsns('quiet', '')).toEqual([3]);
  for (let lsn = 4; lsn <= 40_000; lsn++) add('busy', lsn);
  const busy = lsns('busy', cursor)!;
  expect([busy.length, busy.at(-1), lsns('quiet', '')]).toEqual([16_384, 40_000, undefined]);
});
