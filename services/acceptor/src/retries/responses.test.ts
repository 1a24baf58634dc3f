import { expect, it } from '@jest/globals';
import { Responses } from './responses.ts';

const open = (saved?: Responses, now = () => 1000) =>
  new Responses({ saved: saved?.report, repeatMsMax: 600_000, now });
const periodOf = (id: string): string => id.split('.')[0]!;

it('reports the period of a write before it begins, and until a whole period after its response', () => {
  const responses = open();
  const before = responses.report;
  const attempt = responses.begin('a', []);
  const isReported = () => responses.report.periods.includes(periodOf(attempt.keys.id));
  expect(before.periods).toContain(periodOf(attempt.keys.id));
  for (let i = 0; i < 3; i++) responses.advance();
  expect(before.periods).toContain(periodOf(responses.begin('a', []).keys.id));
  attempt.end();
  responses.advance();
  expect(isReported()).toBe(true);
  responses.advance();
  expect(isReported()).toBe(false);
});

it('reports a slow write, so that other acceptors ask for it, but gives it away only if its client has left', () => {
  const responses = open();
  const attempt = responses.begin('a', []);
  responses.advance();
  expect([responses.report.slow, responses.takeLost('a'), open(responses).takeLost('a')]).toEqual([
    ['a'],
    undefined,
    undefined,
  ]);
  attempt.markLost();
  attempt.end();
  expect([responses.report.slow, responses.takeLost('a')]).toEqual([[], attempt.keys]);
});

it('keeps its report while nothing is written', () => {
  const responses = open();
  const { report } = responses;
  responses.advance();
  responses.expire();
  expect(responses.report).toBe(report);
});

it('expects a further retry if the process ends during a retry', () => {
  const responses = open();
  const keys = { name: 'a', id: 'other.1', aliases: [] };
  responses.resume(keys);
  const restarted = open(responses);
  expect([restarted.takeLost('a'), restarted.takeLost('a')]).toEqual([keys, undefined]);
});

it('forgets ended periods after two minutes, and lost responses after ten', () => {
  const killed = open();
  for (const name of 'ab') killed.begin(name, []).markLost();
  let nowMs = 0;
  const responses = open(killed, () => nowMs);
  const left = [0, 1000, 120_000, 121_000, 601_000].map((ms) => {
    nowMs = ms;
    responses.expire();
    return [responses.ended.length, responses.report.lost.length];
  });
  expect(left.join(' ')).toBe('1,2 1,2 1,2 0,2 0,0');
});

it('remembers a response that was lost before the time was known, as when a retry reaches a starting acceptor', () => {
  let nowMs = 0;
  const responses = open(undefined, () => nowMs);
  responses.begin('a', ['?killed.1']).markLost();
  const left = [0, 1e12, 1e12 + 599_000, 1e12 + 600_000].map((ms) => {
    nowMs = ms;
    responses.expire();
    return responses.report.lost.length;
  });
  expect(left).toEqual([1, 1, 1, 0]);
});
