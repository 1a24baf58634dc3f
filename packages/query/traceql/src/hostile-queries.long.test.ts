import { describe, expect, it } from '@jest/globals';
import { ParseError } from '@signaldb/query-kit/errors';
import { parse, parseMetricsQuery, parseSearch, parseUnfinished } from './index.ts';

const repeated = (text: string): string => text.repeat(Math.floor(120_000 / text.length));

describe('a long query', () => {
  it.each([
    ['conditions', `{ ${repeated('.a = 1 && ')} true }`],
    ['alternatives', `{ ${repeated('.a = 1 || ')} true }`],
    ['both', `{ ${repeated('.a = 1 && .b = 2 || ')} true }`],
    ['sums', `{ ${repeated('1 + ')} 1 = 1 }`],
    ['spansets', `${repeated('{} && ')} {}`],
    ['structural operators', `${repeated('{} >> ')} {}`],
    ['stages', `{} ${repeated('| count() > 1')}`],
    ['stages without operators', `{} ${repeated('| coalesce() ')}`],
    ['parentheses', `{ ${repeated('(')}`],
    ['parentheses around spansets', repeated('(')],
    ['negations', `{ ${repeated('!')} true }`],
    ['signs', `{ ${repeated('-')} 1 = 1 }`],
    ['regular expressions', `{ ${repeated('.a =~ "(x{1000}){2}" || ')} true }`],
    ['the longest regular expression', `{ .a =~ "${repeated('\\\\pL')}" }`],
    ['series', `({} | rate()) ${repeated('+ ({} | rate()) ')}`],
    ['comparisons of series', `{} | rate() ${repeated('> 1 ')}`],
    ['digits', `{ .a = ${repeated('9')} }`],
    ['durations', `{ .a = ${repeated('1s')}x }`],
  ])('of %s is answered or rejected, and never ends the process', (_, query) => {
    for (const read of [parseSearch, parseMetricsQuery, parseUnfinished]) {
      try {
        read(query);
      } catch (error) {
        expect(error).toBeInstanceOf(ParseError);
      }
    }
  });

  it('may have thousands of conditions, but not of sums', () => {
    expect(parseSearch(`{ ${repeated('.a != 1 || ')} .b = -2 }`).plan.found).toBeDefined();
    expect(() => parse(`{ ${'1 + '.repeat(101)} 1 = 2 }`)).toThrow(/more than 100 operators/);
  });

  it('is rejected beyond a length', () => {
    expect(() => parse(' '.repeat(2_000_000))).toThrow(/longer than 1048576 characters/);
    expect(parseUnfinished(' '.repeat(2_000_000))).toBeUndefined();
  });
});
