import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { allChecks } from './checks/all-checks.ts';
import { holds, type NanRule } from './filters/condition.ts';
import { differenceOf, type Finding, narrow } from './finding.ts';
import { parseModelOptions } from './options.ts';
import { runRound } from './round.ts';

describe('The stored data', () => {
  it('is what was sent, for every reader in Node', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'signaldb-model-'));
    const findings: (Finding & { readonly state: string })[] = [];
    await runRound({
      seed: 8,
      dir,
      steps: ['write', 'commit', 'compact'],
      questions: 1,
      checks: Object.values(allChecks),
      log: () => undefined,
      report: (finding, state) => findings.push({ ...finding, state }),
    });
    expect(findings).toEqual([]);
    rmSync(dir, { recursive: true });
  }, 180_000);
});

describe('holds', () => {
  const row = { text: 'b', number: 5n, real: Number.NaN, nothing: null };
  const compare = (column: string, operator: '=' | '<>' | '>', value: string | number) =>
    ({ node: 'compare', column, operator, value }) as const;

  it.each([
    ['a text before a supplementary character', compare('text', '>', 'a'), 'greatest', true],
    ['NaN as the greatest number', compare('real', '>', 1e300), 'greatest', true],
    ['NaN without an order', compare('real', '>', 0), 'unordered', false],
    ['NaN as another number', compare('real', '<>', 0), 'unordered', true],
    ['null as unknown', compare('nothing', '=', 1), 'greatest', null],
    ['what is not unknown as unknown', { node: 'not', operand: compare('nothing', '=', 1) }, 'greatest', null],
    [
      'unknown or true as true',
      { node: 'or', left: compare('nothing', '=', 1), right: compare('number', '=', 5) },
      'greatest',
      true,
    ],
  ] as const)('takes %s', (_what, condition, nan, expected) => {
    expect(holds(condition, row, nan as NanRule)).toBe(expected);
  });
});

describe('differenceOf', () => {
  it('counts equal things', () => {
    expect(differenceOf(['a', 'a', 'b'], ['b', 'a', 'a'])).toBeUndefined();
    expect(differenceOf(['a'], ['a', 'a'])).toMatch(/1 expected, 2 found.*\n.*too many: a/);
    expect(differenceOf(['a', 'b'], ['a'])).toMatch(/missing: b/);
  });

  it('tells which fields of a row differ', () => {
    const difference = differenceOf(['{"id":1,"a":1,"b":2}'], ['{"id":1,"a":1,"b":3}']);
    expect(difference).toMatch(/different: id 1\n\s+b: expected 2, found 3/);
    expect(difference).not.toMatch(/a: expected/);
  });
});

describe('narrow', () => {
  it('finds the part of a question that is wrong by itself', async () => {
    const partsOf = (text: string) =>
      text.length > 1 ? [text.slice(0, text.length / 2), text.slice(text.length / 2)] : [];
    const ask = async (text: string) => (text.includes('x') ? 'wrong' : undefined);
    expect(await narrow('abcdefxh', partsOf, ask)).toEqual({ question: 'x', difference: 'wrong' });
    expect(await narrow('abcd', partsOf, ask)).toBeUndefined();
  });
});

describe('parseModelOptions', () => {
  it('has defaults for all but the seed', () => {
    const defaults = { rounds: 1000, minutes: 5, questions: 6, only: undefined, readers: false, dir: undefined };
    expect(parseModelOptions(['--seed', '3'])).toEqual({ seed: 3, isShort: false, ...defaults });
  });

  it.each([[['--seed', '-1']], [['--rounds', 'many']], [['--minutes', 'x']], [['--no-such']], [['--only', 'x']]])(
    'rejects %j',
    (args) => {
      expect(() => parseModelOptions(args)).toThrow();
    },
  );
});
