import { afterAll, expect, it } from '@jest/globals';
import { LazyThread } from './index.ts';

type Remote = Record<'id' | 'fail' | 'crash' | 'loop', (request: undefined) => number>;
const thread = new LazyThread<Remote>(new URL('../testdata/thread.ts', import.meta.url), RangeError);
afterAll(() => thread.close());

it('keeps its thread after an error, and starts another after a crash or an abort', async () => {
  const ids = [await thread.call('id', undefined)];
  await expect(thread.call('fail', undefined)).rejects.toThrow(RangeError);
  ids.push(await thread.call('id', undefined));
  await expect(thread.call('crash', undefined)).rejects.toThrow('ended with code 3');
  ids.push(await thread.call('id', undefined));
  await expect(thread.call('loop', undefined, AbortSignal.timeout(1))).rejects.toMatchObject({ name: 'TimeoutError' });
  ids.push(await thread.call('id', undefined));
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2, 3]);
});
