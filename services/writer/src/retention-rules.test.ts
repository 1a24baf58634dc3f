import { describe, expect, it } from '@jest/globals';
import { agesOf, limitsOf, parseRetentionRules } from './retention-rules.ts';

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

describe('rules with conditions', () => {
  it.each([
    ['*/logs=3d where', /the name of a column, but the condition ends/],
    ['*/logs=3d where true', /expected a comparison/],
    ['*/logs=3d where severity_numbr < 9', /Did you mean severity_number/],
    ["*/logs=3d where level = 'debug'", /attributes begin with log\. or resource\./],
    ["*/logs=3d where severity_number = 'debug'", /can't be compared with a string/],
    ['*/logs=3d where severity_text = "DEBUG"', /in 'single quotes'/],
    ["*/logs=3d where severity_text = 'DEBUG", /in 'single quotes'/],
    ["*/logs=3d where resource.service.name = 'a'", /in the column service_name/],
    ["*/logs=3d where log.a IN (1, 'b')", /expected a number/],
    ['*/logs=3d where (flags = 1, *=30d', /expected \), but found ,/],
    ['*/logs=3d where flags = 1) OR (flags = 2', /the end of the condition/],
    ['*/logs=3d where flags = 1 -- comment', /the end of the condition/],
    ['*/logs=3d where flags = 1 *=30d', /the end of the condition/],
    ['*/logs=3d where flags = NULL', /a number, TRUE or FALSE/],
    ['*/logs=3d where random() < 1', /expected a comparison/],
    ['*/logs=1GB where flags = 1', /not a size/],
    ['*=3d where severity_number < 9', /the table traces has no column/],
    ['a/events=3d where n = 1', /conditions apply to traces, logs/],
  ])('rejects %s', (text, message) => {
    expect(() => parseRetentionRules(text)).toThrow(message);
  });

  const rules = parseRetentionRules(`*=30d, */logs=3d WHERE log.a in ('x,y', 'it''s (') or not ("log.b,=" like 'c%'),
    */logs=1y where service_name = 'audit', acme/*=90d, b/*=forever where service_name is null`);
  it.each([
    ['other', 'logs', 30, [3, 365], 365],
    ['other', 'traces', 30, [], 30],
    ['acme', 'logs', 90, [365], 365],
    ['b', 'traces', 30, [Infinity], undefined],
  ])('of %s/%s', (tenant, name, defaultDays, ruleDays, filesDays) => {
    const table = { tenant, name, isSignal: true };
    const ages = agesOf(rules, table);
    expect([ages.defaultMs / dayMs, ages.rules.map(({ ageMs }) => ageMs / dayMs)]).toEqual([defaultDays, ruleDays]);
    expect(limitsOf(rules, table, undefined).ageMsMax).toBe(filesDays && filesDays * dayMs);
  });
});
