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

it('waits until a condition holds or a signal aborts', async () => {
  const changed = new WakeUp();
  const stop = new AbortController();
  const ended: string[] = [];
  let count = 0;
  const reached = changed.until(() => count === 2, stop.signal).then(() => ended.push(`at ${count}`));
  const never = changed.until(() => false, stop.signal).then(() => ended.push('aborted'));
  count++;
  changed.wake();
  await new Promise(setImmediate);
  count++;
  changed.wake();
  await reached;
  stop.abort();
  await never;
  expect(ended).toEqual(['at 2', 'aborted']);
});
