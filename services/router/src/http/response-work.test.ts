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
