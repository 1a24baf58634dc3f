import { expect, it } from '@jest/globals';
import { seededRandom } from '@signaldb/traceql/reference';
import { MergedSketch } from './merged-sketch.ts';
import { durationInBucket, gapFlag } from './sketch.ts';

it('finds the longest spans of any cells, and leaves out most others', () => {
  const random = seededRandom(3);
  const sketch = new MergedSketch('sketch');
  let [added, total] = [0, 0];
  for (let round = 0; round < 200; round++) {
    const longest = 1 + random(20);
    const spans: number[] = [];
    for (let run = 0; run < 3; run++) {
      const [entries, further]: [number[], number[]] = [[], []];
      for (let i = 0, bucket = 0; i < 60; i++) {
        const gap = i === 0 || random(20) === 0 ? 0 : 1 + random(5);
        bucket = gap === 0 ? 12_000 + random(40) : bucket - gap;
        entries.push(gap === 0 ? bucket : gapFlag + gap);
        further.push(random(4));
        spans.push(...Array(1 + further.at(-1)!).fill(bucket));
      }
      const [low, high] = [Uint8Array.from(entries), Uint8Array.from(entries, (entry) => entry >> 8)];
      sketch.add({ low, high, further: Uint8Array.from(further) }, 0, entries.length, longest);
    }
    const expected = spans.sort((a, b) => b - a).slice(0, longest);
    const found = expected.map((_, i) => sketch.nthLongest(i + 1));
    added += sketch.toHistogram().cumulative.at(-1)!;
    total += spans.length;
    sketch.clear();
    expect(found).toEqual(expected.map(durationInBucket));
  }
  expect(added).toBeLessThan(total / 2);
});
