import { expect, it } from '@jest/globals';
import { hourMs, type RollUpKind, type RollUpSegment } from '@signaldb/side-files/day-index';
import { indexIdOf } from '@signaldb/side-files/trace-index';
import { IndexState } from './index-state.ts';
import { lateFilesOf } from './late-files.ts';
import { planDays } from './plan-roll-ups.ts';
import type { SpanFile } from './span-files.ts';

const kinds: RollUpKind[] = [
  { name: 'spans', isAdditive: true },
  { name: 'calls', readsNeighbours: true, lateRowsMax: 64 },
];
const base = 24 * 20_000;

/** A table with a manifest for each day, whose hours are all rolled up. `visited` gets the files that are looked at. */
function rolledUpTable(days: number) {
  const visited = new Set<string>();
  const file = (uri: string, hour: number, sequence: number) =>
    ({
      ...{ uri, sequence, id: indexIdOf(uri), rows: 1, isOwn: true, maxMs: (base + hour + 1) * hourMs },
      get minMs() {
        visited.add(uri);
        return (base + hour) * hourMs;
      },
    }) as SpanFile;
  const files = Array.from({ length: 24 * days }, (_, hour) => file(`hour ${hour}`, hour, 1));
  const segments = kinds.flatMap((kind) =>
    planDays(kind, files, []).map(
      ({ day, missing }): RollUpSegment => ({
        ...{ name: `${kind.name} ${day}`, kind: kind.name, bytes: 1, revision: '', builtMs: 0, baseHour: 24 * day },
        digests: missing.map(({ digest }) => digest).reverse(),
      }),
    ),
  );
  const notes = new IndexState();
  const stored = Map.groupBy(files, (_, hour) => `day ${Math.floor(hour / 24)}`);
  /** Finds the late files after a commit that has left these, by their hours, in a manifest of their own. */
  function find(late: Record<string, number>, used = segments): Map<string, string> {
    const added = Object.entries(late).map(([uri, hour]) => file(uri, hour, 2));
    notes.manifests = new Map([...stored, [Object.keys(late).join(), added]]);
    visited.clear();
    return lateFilesOf(notes, kinds, used);
  }
  return { find, visited, segments };
}

it('gives the same key to the files that are beside the same roll-ups, and follows commits and new segments', () => {
  const { find, segments } = rolledUpTable(3);
  const first = find({ a: 23, b: 23, c: 24 });
  expect([...first.keys()].sort()).toEqual(['a', 'b', 'c']);
  expect(first.get('a')).toBe(first.get('b'));
  expect(first.get('a')).not.toBe(first.get('c'));
  // The calls of the hours 22, 23 and 24 lack it, and the spans of its own hour.
  expect(first.get('a')!.trim().split(' ')).toHaveLength(4);
  expect([...find({ ab: 23, c: 24 }).keys()].sort()).toEqual(['ab', 'c']);
  const withoutFirstDay = segments.filter(({ name }) => name === 'spans 20001');
  expect([...find({ ab: 23, c: 24 }, withoutFirstDay).keys()]).toEqual(['c']);
});

it.each([10, 40])('after a commit, looks only at the files of the nearby days, of %d days', (days) => {
  const { find, visited } = rolledUpTable(days);
  find({ a: 100, b: 100 });
  expect(visited.size).toBe(24 * days + 2);
  expect([...find({ ab: 100 }).keys()]).toEqual(['ab']);
  expect(visited.size).toBe(5 * 24 + 1);
});
