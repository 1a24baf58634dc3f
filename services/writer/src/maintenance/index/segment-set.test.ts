import { expect, it } from '@jest/globals';
import type { IndexedFile, Segment } from '@signaldb/side-files/trace-index';
import { openListedTables } from '../../testing/listed-tables.ts';
import { SegmentSet } from './segment-set.ts';
import type { SpanFile } from './span-files.ts';
import { StoredIndex } from './stored-index.ts';

/** A digit is a file whose spans end at that time. Segments and manifests are named by their files. */
const filesOf = (digits: string) =>
  [...digits].map((id) => ({ id, rows: 1, minMs: Number(id), endMs: Number(id) }) as SpanFile & IndexedFile);

it.each([
  { segments: [], covered: {}, unindexed: '321', outdated: [] },
  { segments: ['13'], covered: { 3: 3 }, unindexed: '2', outdated: [] },
  { segments: ['1', '2'], covered: { 21: 2 }, unindexed: '3', outdated: [] },
  { segments: ['1238', '9'], covered: { 21: 2, 3: 3 }, unindexed: '', outdated: ['1238'] },
])('the segments $segments cover the manifests $covered', async ({ segments, covered, unindexed, outdated }) => {
  await using tables = await openListedTables();
  await (await tables.create('traces')).maintain({}, async (context, { state }) => {
    const stored = new Map(segments.map((name) => [{ name } as Segment, filesOf(name)]));
    const manifests = new Map(['21', '3'].map((name) => [name, filesOf(name)]));
    const set = new SegmentSet(context, new StoredIndex(context, state.metadata), stored, manifests);
    expect(set.root().manifests).toEqual(covered);
    expect(set.unindexed().map(({ id }) => id)).toEqual([...unindexed]);
    expect(set.outdated().map(({ name }) => name)).toEqual(outdated);
  });
});
