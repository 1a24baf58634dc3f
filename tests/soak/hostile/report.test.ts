import { expect, it } from '@jest/globals';
import { requestKinds } from './honest.ts';
import { type Phase, problemsOf } from './report.ts';

const phase = (name: string, outcome: { ms: number; error?: string }, lastMiB = 500): Phase => ({
  name,
  ms: 300_000,
  outcomes: [{ kind: requestKinds[0], ...outcome }],
  cpuShare: 0.5,
  attackerCpuShare: 0.5,
  peakMiB: 500,
  lastMiB,
});

it.each([
  [{ ms: 2000 }, 700, []],
  [{ ms: 2001 }, 500, [expect.stringMatching(/^flood: the 99th percentile .* 2001 ms/)]],
  [{ ms: 5, error: 'reset' }, 500, [expect.stringMatching(/^flood: 1 requests failed/)]],
  [{ ms: 5 }, 701, [expect.stringMatching(/^memory did not come back/)]],
])('judges %j under attack, with %d MiB afterwards', (outcome, lastMiB, problems) =>
  expect(problemsOf(phase('quiet', { ms: 5 }), [phase('flood', outcome)], phase('after', { ms: 5 }, lastMiB))).toEqual(
    problems,
  ),
);
