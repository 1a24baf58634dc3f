import type { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { threadScheduler } from '@signaldb/runtime/scheduler';
import type { FastifyReply } from 'fastify';
import { ResponseWork } from './response-work.ts';

const work = new ResponseWork({} as FastifyReply, 'shop');

it('joins a short body', () => {
  expect(work.body(['a', 'b'], 3)).toBe('ab');
});

it('makes the parts of a long body only as they are read, in slices of the scheduler', async () => {
  let made = 0;
  const tasks: unknown[] = [];
  function* parts(): Generator<string> {
    for (; made < 101; made++) {
      tasks.push(threadScheduler.running);
      yield 'ab';
    }
  }
  const chunks = (work.body(parts(), 4) as Readable)[Symbol.asyncIterator]();
  let text = (await chunks.next()).value;
  expect(made).toBeLessThan(20);
  for await (const chunk of chunks) text += chunk;
  expect(text).toBe('ab'.repeat(101));
  expect(new Set(tasks.slice(2))).toEqual(new Set([work.task]));
});

it('joins short parts of bytes, and sends long ones without a copy', async () => {
  const parts = [[1], [2, 3, 4, 5], [6, 7, 8], [9, 10], [11], [12]].map((bytes) => Uint8Array.from(bytes));
  const chunks: Buffer[] = await (work.body(parts, 3) as Readable).toArray();
  expect(chunks.map((chunk) => [...chunk])).toEqual([[1], [2, 3, 4, 5], [6, 7, 8], [9, 10, 11], [12]]);
  expect(chunks[1]!.buffer).toBe(parts[1]!.buffer);
});
