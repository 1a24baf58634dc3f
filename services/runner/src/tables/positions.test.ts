import { describe, expect, it } from '@jest/globals';
import type { TableMetadata } from '@signaldb/iceberg';
import { noNewRowsSummary } from '@signaldb/protocol';
import { firstPosition, lagOf, nextPosition, partBetween, type RewriteRule } from './positions.ts';

const rewrite = { operation: 'overwrite', 'added-records': '99', 'added-data-files': '1', 'deleted-data-files': '1' };
const summaries = {
  a: { operation: 'append', 'added-records': '10', 'total-records': '40', 'total-data-files': '4' },
  k: { operation: 'overwrite', 'added-records': '10', 'added-data-files': '1' },
  c: { operation: 'replace', 'added-records': '99', 'added-data-files': '1', 'deleted-data-files': '2' },
  e: { ...rewrite, [noNewRowsSummary]: 'true' },
  m: rewrite,
  u: { operation: 'overwrite' },
  r: { operation: 'overwrite', 'added-records': '10', 'added-data-files': '1', 'added-delete-files': '1' },
  d: { operation: 'overwrite', 'added-delete-files': '1' },
};

/**
 * A letter for each commit: append, upsert by key, compaction, erasure, another engine's merge, one with unknown counts,
 * replacement of rows, deletion, or `-` for an expired snapshot.
 */
function table(history: string, uuid = 'u', properties = {}): TableMetadata {
  const snapshots = [...history].flatMap((letter, i) => {
    const summary = summaries[letter as keyof typeof summaries];
    const parent = i > 0 && { 'parent-snapshot-id': i };
    return summary
      ? [{ 'snapshot-id': i + 1, 'sequence-number': i + 1, 'timestamp-ms': 1000 * (i + 1), summary, ...parent }]
      : [];
  });
  const refs = { main: { type: 'branch', 'snapshot-id': history.length } };
  return {
    'table-uuid': uuid,
    'current-snapshot-id': history.length,
    snapshots,
    refs,
    properties,
  } as unknown as TableMetadata;
}

const limits = (rowsMax: number, rewrites: RewriteRule = 'fail') => ({
  rowsMax,
  rewrites,
  untilMs: Number.POSITIVE_INFINITY,
});
const start = firstPosition('t', table('a'), 'now');

describe('positions in a table', () => {
  it.each(['aakdcr', 'aakdcm'])('of a rollup end before rows are replaced in %s', (history) => {
    const next = (from: typeof start) =>
      nextPosition(from, table(history), { ...limits(1000, 'read'), rollup: 'sums' });
    expect(next(start).sequence).toBe(5);
    expect(() => next(next(start))).toThrow('the rollup "sums" would count both');
  });

  it('leave out the files that compaction and erasure have added', () => {
    const now = table('-akcaeca');
    expect(partBetween(start, nextPosition(start, now, limits(1000)), now, 'fail')?.snapshots).toEqual([
      { id: '3', afterSequence: 1 },
      { id: '5', afterSequence: 4 },
      { id: '8', afterSequence: 7 },
    ]);
  });

  it.each(['aadma', 'aadua'])('stop at a rewrite by another engine, unless told what to do: %s', (history) => {
    const now = table(history);
    const before = nextPosition(start, now, limits(1000));
    expect(before.sequence).toBe(3);
    expect(() => nextPosition(before, now, limits(1000))).toThrow('in the snapshot 4');
    const readBy = (rule: RewriteRule) => partBetween(before, nextPosition(before, now, limits(1000, rule)), now, rule);
    expect(readBy('read')?.snapshots).toEqual([{ id: '5', afterSequence: 3 }]);
    expect(readBy('skip')?.snapshots).toEqual([{ id: '5', afterSequence: 4 }]);
  });

  it('keep the bounds of a round when the table has grown', () => {
    const to = nextPosition(start, table('aaaaa'), limits(25));
    expect(partBetween(start, to, table('aaaaacaa'), 'fail')?.snapshots).toEqual([{ id: '3', afterSequence: 1 }]);
  });

  it('end a round while its rows can be read in order', () => {
    expect(nextPosition(start, table('a'.repeat(400)), limits(1e6)).sequence).toBe(301);
    const keyed = table('ackkcck', 'u', { 'signaldb.table-type': 'primary_key' });
    expect(nextPosition(start, keyed, limits(1000)).sequence).toBe(6);
  });

  it('wait for a delay, and tell the lag by rows alone', () => {
    expect(nextPosition(start, table('aaaa'), { ...limits(1000), untilMs: 2500 }).sequence).toBe(2);
    expect([lagOf(start, table('aca'), 10_000), lagOf(start, table('ac'), 10_000)]).toEqual([7, 0]);
  });

  it('read the first snapshot in parts', () => {
    const first = firstPosition('t', table('a'), 'beginning');
    const second = nextPosition(first, table('ac'), limits(30));
    const third = nextPosition(second, table('ac'), limits(30));
    expect(partBetween(first, second, table('ac'), 'fail')).toMatchObject({ firstFile: 0, endFile: 3 });
    expect(partBetween(second, third, table('ac'), 'fail')).toMatchObject({ firstFile: 3, endFile: undefined });
    expect(third).toEqual(start);
  });

  it.each([
    [table('--aa'), 'has lost snapshots'],
    [table('aa', 'other'), 'was dropped and created again'],
  ])('fail instead of skipping or repeating rows: %#', (now, message) => {
    expect(() => nextPosition(start, now, limits(1000))).toThrow(message);
  });
});
