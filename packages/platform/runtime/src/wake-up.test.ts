import { expect, it } from '@jest/globals';
import { WakeUp } from './wake-up.ts';

it('wakes all who wait, once for each change', async () => {
  const changed = new WakeUp();
  const seen: string[] = [];
  const waiting = ['a', 'b'].map((name) => changed.next.then(() => seen.push(name)));
  changed.wake();
  await Promise.all(waiting);
  const later = changed.next.then(() => seen.push('c'));
  expect(seen).toEqual(['a', 'b']);
  changed.wake();
  await later;
  expect(seen).toEqual(['a', 'b', 'c']);
});
