import { describe, expect, it } from '@jest/globals';
import { parseLimits } from './retention-limits.ts';

const dayMs = 86_400_000;

describe('limits', () => {
  it.each([
    ['30d', { ageMsMax: 30 * dayMs }],
    [' 1.5h ', { ageMsMax: 5_400_000 }],
    ['500GB', { bytesMax: 500e9 }],
    ['1y+2TiB', { ageMsMax: 365 * dayMs, bytesMax: 2 ** 41 }],
    ['forever', {}],
  ])('%s', (text, limits) => {
    expect(parseLimits(text)).toEqual(limits);
  });

  it.each([
    '',
    '30',
    'd',
    '-1d',
    '0d',
    '0.0001ms',
    '30 days',
    '1d+2d',
    '1GB+1GB',
    '30D',
    '99999999999999y',
    '1d+',
    '1e3d',
  ])('rejects "%s"', (text) => {
    expect(() => parseLimits(text)).toThrow('expected an age such as 12h or 30d');
  });
});
