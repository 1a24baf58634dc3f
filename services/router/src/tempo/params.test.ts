import { describe, expect, it } from '@jest/globals';
import { duration, wholeNumber } from '../http/params.ts';
import { logfmt, tagName, timeRange, traceId } from './params.ts';

describe('logfmt', () => {
  it.each([
    ['', {}],
    ['service.name=shop', { 'service.name': 'shop' }],
    ['a=1 b="two words" c="say \\"hi\\""', { a: '1', b: 'two words', c: 'say "hi"' }],
    ['  a=  b ', { a: '', b: '' }],
    ['a="x\\n\\u00fc\\\\n"', { a: 'x\nü\\n' }],
    ['größe=ü', { größe: 'ü' }],
  ])('%s', (text, tags) => {
    expect({ ...logfmt(text) }).toEqual(tags);
  });

  it.each([
    ['a="unclosed', 1],
    ['a=1 ="b"', 4],
    ['a="x"y', 1],
  ])('rejects %s', (text, at) => {
    expect(() => logfmt(text)).toThrow(`invalid tags at character ${at}: logfmt such as`);
  });

  it('rejects two values for a name, of which one would be ignored', () => {
    expect(() => logfmt('a=1 a=2')).toThrow('"a" has two values');
  });

  it('rejects a name that would be lost on the way to the querier', () => {
    expect(() => logfmt('a=1 __proto__=x')).toThrow('searched for with q, not tags');
  });
});

describe('numbers, durations and ids', () => {
  const bounds = { min: 1, max: 100, default: 20 };

  it.each([
    [{}, 20],
    [{ limit: '' }, 20],
    [{ limit: '7' }, 7],
    [{ limit: ['9', '8'] }, 9],
  ])('%j is %i', (query, value) => {
    expect(wholeNumber(query, 'limit', bounds)).toBe(value);
  });

  it.each(['0', '101', '-1', '1.5', 'x', '1e2'])('rejects limit=%s', (limit) => {
    expect(() => wholeNumber({ limit }, 'limit', bounds)).toThrow(
      `invalid limit ${JSON.stringify(limit)}: a whole number from 1 to 100`,
    );
  });

  it.each([
    ['100ms', 100_000_000n],
    ['0', 0n],
    ['1.5s', 1_500_000_000n],
    ['1h30m', 5_400_000_000_000n],
    ['7µs', 7000n],
    ['7μs', 7000n],
    ['.5s', 500_000_000n],
    ['1y', 31_536_000_000_000_000n],
    ['1w2d', 777_600_000_000_000n],
  ])('%s', (minDuration, ns) => {
    expect(duration({ minDuration }, 'minDuration')).toBe(ns);
  });

  it.each(['5', 's', '1 s', '-1s', '1x'])('rejects the duration %s', (minDuration) => {
    expect(() => duration({ minDuration }, 'minDuration')).toThrow('a duration such as 100ms or 1h30m');
  });

  it('pads trace ids, which Tempo shows without leading zeros', () => {
    expect(traceId('ABC')).toBe(`${'0'.repeat(29)}abc`);
  });

  it.each(['', 'xyz', '0'.repeat(33), 'ab cd'])('rejects the trace id %j', (id) => {
    expect(() => traceId(id)).toThrow('1 to 32 hex digits');
  });
});

describe('ranges and tags', () => {
  it('reads seconds', () => {
    expect(timeRange({ start: '1700000000', end: '1700000001' })).toEqual({
      start: 1_700_000_000_000_000_000n,
      end: 1_700_000_001_000_000_000n,
    });
    expect(timeRange({})).toEqual({});
    expect(timeRange({ start: '0', end: '0' })).toEqual({});
    expect(timeRange({ start: '1', end: '0' })).toEqual({ start: 1_000_000_000n });
  });

  it.each([
    [{ start: '5', end: '5' }, 'start (5) has to be before end (5)'],
    [{ start: 'now' }, 'invalid start "now": Unix time in seconds'],
    [{ end: '12345678901' }, 'invalid end "12345678901": Unix time in seconds'],
  ])('rejects %j', (query, message) => {
    expect(() => timeRange(query)).toThrow(message);
  });

  it.each([
    ['span.a', 'span.a'],
    ['span.a%2Fb', 'span.a/b'],
    ['span.100%', 'span.100%'],
    ['span.%ff', 'span.%ff'],
  ])('decodes the tag %s once more', (text, tag) => {
    expect(tagName(text)).toBe(tag);
  });
});
