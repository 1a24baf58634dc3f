import { expect, it } from '@jest/globals';
import { KeyedMutex } from './keyed-mutex.ts';

it('makes a task wait only for the earlier ones of its key, also if they fail', async () => {
  const turns = new KeyedMutex();
  const first = Promise.withResolvers<void>();
  const done: string[] = [];
  const failing = turns.run('a', () => first.promise);
  const second = turns.run('a', async () => done.push('a'));
  await turns.run('b', async () => done.push('b'));
  expect(done).toEqual(['b']);
  first.reject(new Error('failed'));
  await expect(failing).rejects.toThrow('failed');
  await second;
  expect(done).toEqual(['b', 'a']);
});
