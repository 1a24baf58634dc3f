import { expect, it } from '@jest/globals';
import type { LogEntryRow } from '@signaldb/protocol';
import { streamsJson } from './streams-json.ts';

const entryOf = (labels: Record<string, string>, i: number): LogEntryRow => ({
  timeNs: BigInt(i),
  line: 'x',
  stream: Object.entries(labels),
  metadata: [],
  parsed: [],
});

it('sorts streams by their text, and keeps the order of their lines', () => {
  const streams = [{ a: 'x' }, { a: 'xy' }, { a: 'x y' }, { a: 'x', b: '1' }, { ab: 'x' }, { a: 'w' }];
  const texts = streams.map((stream) => JSON.stringify(stream));
  expect(JSON.parse(streamsJson([...streams, ...streams].map(entryOf), false))).toEqual(
    texts.toSorted().map((text) => ({
      stream: JSON.parse(text),
      values: [0, streams.length].map((first) => [String(first + texts.indexOf(text)), 'x']),
    })),
  );
  expect(streamsJson([], false)).toBe('[]');
});
