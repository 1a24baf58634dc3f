import { describe, expect, it } from '@jest/globals';
import { openSource, parseTimeFlag } from './settings.ts';

const nowMs = Date.parse('2026-03-01T00:00:00Z');

describe('the flags of an import', () => {
  it.each([
    ['2026-01-31', '2026-01-31T00:00:00Z'],
    ['2026-01-31 12:30', '2026-01-31T12:30:00Z'],
    ['2026-01-31T12:30:05.5', '2026-01-31T12:30:05.5Z'],
    ['2026-01-31T12:30:00+01:00', '2026-01-31T11:30:00Z'],
    ['1767225600', '2026-01-01T00:00:00Z'],
    ['1d12h', '2026-02-27T12:00:00Z'],
    ['now-1h', '2026-02-28T23:00:00Z'],
    ['now', '2026-03-01T00:00:00Z'],
  ])('reads the time %s', (text, time) => {
    expect(parseTimeFlag('--start', text, nowMs)).toBe(Date.parse(time));
  });

  it.each(['', '30', '20260131', '1767225600000', '2026-02-30', 'yesterday', '100y'])('rejects the time %j', (text) => {
    expect(() => parseTimeFlag('--start', text, nowMs)).toThrow(/^Invalid --start .* such as 30d/);
  });

  it.each([
    ['prometheus:9090', 'http://prometheus:9090'],
    ['https://ann:s%40cret@mimir/prometheus/', 'https://mimir/prometheus'],
    ['http://mimir/prometheus/api/v1/read', 'http://mimir/prometheus'],
    ['http://loki:3100/loki/api/v1/push', 'http://loki:3100'],
  ])('takes %s as the source %s', (given, url) => {
    expect(openSource('Loki', given, {} as never, () => {}).url).toBe(url);
  });

  it.each([
    ['ftp://ann:secret@host', {}, /^The URL of Loki must have the form http:\/\/host:port or https:\/\/host\/path.$/],
    ['http://ann:secret@host', { sourceToken: 'x' }, /either a token or a user/],
    ['http://host', { sourceToken: 'sec\nret' }, /^A token or a tenant has a line break/],
  ])('rejects the source %s with %j', (given, flags, message) => {
    expect(() => openSource('Loki', given, flags as never, () => {})).toThrow(message);
  });
});
