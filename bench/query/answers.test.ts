import { describe, expect, it } from '@jest/globals';
import { differences, foundTraces } from './answers.ts';
import { questionsOf, variantOf } from './questions.ts';

const found = (...ids: string[]) =>
  foundTraces(Buffer.from(JSON.stringify({ traces: ids.map((traceID) => ({ traceID })) })));

describe('answers of two systems', () => {
  it('match if ids differ only in leading zeros and order', () => {
    expect(differences(found('0a', 'ff'), found('ff', 'a'))).toEqual([]);
  });

  it('differ if a trace is another one, or an amount is off by more than 1 %', () => {
    expect(differences(found('a'), found('b'))).toHaveLength(2);
    expect(differences({ sum: 1000 }, { sum: 995 })).toEqual([]);
    expect(differences({ sum: 1000 }, {})).toEqual(['sum is 0, not 1000']);
  });
});

describe('first-time requests', () => {
  it('have a new condition in each pair of braces', () => {
    expect(variantOf('{} >> { .a = 1 || .b = 2 }', 7)).toBe(
      '{ name != "none-7" } >> { (.a = 1 || .b = 2) && name != "none-7" }',
    );
  });

  it('are never asked twice', () => {
    const questions = questionsOf({ start: 0, end: 10, traceIds: ['a', 'b', 'c'] }, 3);
    const urls = questions.flatMap(({ url, firstTimeUrls }) => [url, ...firstTimeUrls]);
    expect(new Set(urls).size).toBe(urls.length);
  });
});
