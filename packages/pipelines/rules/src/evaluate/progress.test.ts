import { expect, test } from '@jest/globals';
import { type Progress, type ProgressEvent, transition } from './progress.ts';

const at = (latestMs: number) => ({ latestMs, intervalMs: 10 });
const start = (timeMs: number, beganMs = timeMs): ProgressEvent => ({ type: 'start', timeMs, beganMs });
const end = (type: 'finish' | 'postpone', nowMs: number, error?: string): ProgressEvent => ({
  type,
  schedule: at(nowMs),
  nowMs,
  isBlocked: type === 'postpone',
  error,
});
const waited = [start(10), end('postpone', 10), start(10, 20), end('postpone', 20)];
const slow = [start(10), end('finish', 30)];
const missed = (count: number) => expect.stringContaining(`missed ${count}`);

test.each<[string, ProgressEvent[], object]>([
  ['keeps up', [start(10), end('finish', 10)], { phase: 'current', dueMs: undefined, evaluatedAtMs: 10 }],
  ['skips an evaluation that fails', [start(10), end('finish', 10, 'bad')], { dueMs: undefined, error: 'bad' }],
  ['waits from its first attempt on', waited, { phase: 'waiting', dueMs: 10, waitingSinceMs: 10 }],
  [
    'catches up in order',
    [...waited, start(10, 40), end('finish', 40)],
    { phase: 'catching-up', dueMs: 20, waitingSinceMs: undefined },
  ],
  ['repeats an aborted evaluation', [start(10), { type: 'abort' }], { dueMs: 10, running: undefined }],
  [
    'reports a long query while it runs',
    [start(10), { type: 'tick', schedule: at(20) }],
    { dueMs: 10, error: missed(1), lateSinceMs: 20 },
  ],
  ['makes up for one slow evaluation', slow, { phase: 'catching-up', dueMs: 20, error: missed(2) }],
  [
    'drops its backlog after two',
    [...slow, start(20, 30), end('finish', 50)],
    { phase: 'too-slow', dueMs: 60, lateSinceMs: 30 },
  ],
  ['recovers when it is fast again', [...slow, start(20, 30), end('finish', 30)], { slowRuns: 0, error: undefined }],
])('a rule %s', (_, events, wanted) => {
  let state: Progress = { phase: 'current' };
  for (const event of events) state = { ...state, ...transition(Object.freeze(state), event) };
  expect(state).toMatchObject(wanted);
});
