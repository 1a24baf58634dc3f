import { expect, it } from '@jest/globals';
import { chooseMerge, type LiveSegment } from './choose-segments.ts';

const segmentOf = (entries: number, builtMs = 0, liveEntries = entries): LiveSegment => ({
  segment: { name: '', minMs: 0, maxMs: 0, files: 1, entries, builtMs },
  liveEntries,
});

it('keeps a day of 1,000 traces a second in few segments, and rewrites each entry few times', () => {
  let segments: LiveSegment[] = [];
  let [written, countMax] = [0, 0];
  for (let minute = 0; minute <= 25 * 60; minute++) {
    if (minute < 24 * 60) segments.push(segmentOf(60_000, minute * 60_000));
    const merged = chooseMerge(segments, minute * 60_000);
    const entries = merged.reduce((sum, segment) => sum + segment.entries, 0);
    if (entries > 0)
      segments = [...segments.filter(({ segment }) => !merged.includes(segment)), segmentOf(entries, minute * 60_000)];
    written += entries;
    countMax = Math.max(countMax, segments.length);
  }
  expect(segments).toHaveLength(1);
  expect(countMax).toBeLessThanOrEqual(8);
  expect(written / 86_400_000).toBeLessThan(15);
});

it.each([
  ['late spans leave a large segment alone', [segmentOf(8e7), segmentOf(5, 9e6), segmentOf(9, 9e6)], [5, 9]],
  ['a segment has a greatest size', [segmentOf(2e8), segmentOf(2e8)], []],
  ['a segment of mostly removed files is rewritten', [segmentOf(100, 0, 49)], [100]],
  ['a few removed files stay', [segmentOf(100, 0, 90)], []],
])('%s', (_, segments, merged) => {
  expect(chooseMerge(segments, 9e6).map(({ entries }) => entries)).toEqual(merged);
});
