import { describe, expect, it } from '@jest/globals';
import { limitsOf, parseRetentionRules } from './retention-rules.ts';

const dayMs = 86_400_000;

describe('rules', () => {
  it.each(['30d', 'acme=30d', '*/logs', '*/logs=', '=30d', '/logs=30d', '*=30d,', '*=30d;acme/*=1d'])(
    'rejects "%s"',
    (text) => {
      expect(() => parseRetentionRules(text)).toThrow(RangeError);
    },
  );

  const rules = parseRetentionRules('*=30d, */logs=7d, acme/*=90d, acme/traces=1y+500GB, acme/events=3d, b/*=forever');
  it.each([
    ['other', 'traces', { ageMsMax: 30 * dayMs }],
    ['other', 'logs', { ageMsMax: 7 * dayMs }],
    ['acme', 'logs', { ageMsMax: 90 * dayMs }],
    ['acme', 'traces', { ageMsMax: 365 * dayMs, bytesMax: 500e9 }],
    ['b', 'logs', {}],
    // Only rules that name a user's table apply to it.
    ['acme', 'users', {}],
    ['acme', 'events', { ageMsMax: 3 * dayMs }],
  ])('of %s/%s', (tenant, name, limits) => {
    const isSignal = ['traces', 'logs'].includes(name);
    expect(limitsOf(rules, { tenant, name, isSignal }, undefined)).toEqual(limits);
  });

  it('are combined with the table’s own limits, of which the stricter ones apply', () => {
    const limits = (name: string, property: string) =>
      limitsOf(rules, { tenant: 'acme', name, isSignal: true }, property);
    expect(limits('logs', '10d')).toEqual({ ageMsMax: 10 * dayMs });
    expect(limits('logs', '10y+1GB')).toEqual({ ageMsMax: 90 * dayMs, bytesMax: 1e9 });
    expect(limits('logs', 'forever')).toEqual({ ageMsMax: 90 * dayMs });
    expect(() => limits('logs', 'soon')).toThrow('invalid retention "soon"');
  });
});
