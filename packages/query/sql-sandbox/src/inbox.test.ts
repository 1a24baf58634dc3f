import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { Inbox } from './inbox.ts';
import type { FromProcess } from './process-messages.ts';

const messages: FromProcess[] = [
  { type: 'batch', id: 1, slot: 0, lengths: [8] },
  { type: 'end', id: 1 },
];

it('gives the messages of a call in order', async () => {
  const inbox = new Inbox();
  const first = inbox.take();
  for (const message of messages) inbox.put(message);
  await inbox.over;
  expect([await first, await inbox.take()]).toEqual(messages);
});

it('keeps no message of a call that nobody reads, but notices its end', async () => {
  const inbox = new Inbox({ isRead: false });
  for (const message of messages) inbox.put(message);
  await inbox.over;
  expect(await Promise.race([inbox.take(), setImmediate('nothing')])).toBe('nothing');
});
