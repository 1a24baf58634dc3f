import type { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { bodyOf } from './responses.ts';

it('joins a short body', () => {
  expect(bodyOf(['a', 'b'], 3)).toBe('ab');
});

it('makes the parts of a long body only as they are read', async () => {
  let made = 0;
  function* parts(): Generator<string> {
    for (; made < 101; made++) yield 'ab';
  }
  const chunks = (bodyOf(parts(), 4) as Readable)[Symbol.asyncIterator]();
  let text = (await chunks.next()).value;
  expect(made).toBeLessThan(20);
  for await (const chunk of chunks) text += chunk;
  expect(text).toBe('ab'.repeat(101));
});
