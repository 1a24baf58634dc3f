import { expect, it } from '@jest/globals';
import { contentOf, otlpKind } from './log-record.ts';

it.each([
  [1, 'traces', 'protobuf'],
  [2, 'logs', 'protobuf'],
  [3, 'metrics', 'protobuf'],
  [4, 'traces', 'json'],
  [5, 'logs', 'json'],
  [6, 'metrics', 'json'],
] as const)('record kind %d holds %s in %s, as logs on disk have it', (kind, signal, encoding) => {
  expect(otlpKind(signal, encoding)).toBe(kind);
  expect(contentOf(kind)).toEqual({ type: 'otlp', signal, encoding });
});

it('knows Arrow records and remote write, and no other kinds', () => {
  expect(contentOf(7)).toEqual({ type: 'arrow' });
  expect(contentOf(8)).toEqual({ type: 'remote-write', signal: 'metrics', encoding: 'remote-write-1' });
  expect(contentOf(9)).toEqual({ type: 'remote-write', signal: 'metrics', encoding: 'remote-write-2' });
  for (const kind of [0, 10, 255]) expect(contentOf(kind)).toBeUndefined();
});
