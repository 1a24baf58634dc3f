import { describe, expect, it } from '@jest/globals';
import { dividingFilters } from './dividing-filters.ts';

const entry = (line: string, labels = {}, metadata = {}) => ({ line, labels, metadata });

describe('filters that divide log entries', () => {
  it.each([
    ['different lines', [entry('a "1"'), entry('a "2"')], ['|= "1"', '!= "1"']],
    ['a line and its prefix', [entry('aa'), entry('aaa')], ['|= "aaa"', '!= "aaa"']],
    ['an empty line', [entry(''), entry('\n')], ['|= "\\n"', '!= "\\n"']],
    ['surrogate pairs', [entry('😀'), entry('😁')], ['|= "😀"', '!= "😀"']],
    [
      'labels',
      [entry('x', { pod: 'a.' }), entry('x', { pod: 'ab' })],
      ['| pod=~"(?s).*\\\\..*"', '| pod!~"(?s).*\\\\..*"'],
    ],
    [
      'metadata',
      [entry('x', {}, { constructor: '7' }), entry('x')],
      ['| constructor=~"(?s).*7.*"', '| constructor!~"(?s).*7.*"'],
    ],
    ['identical entries', [entry('x', { a: 'b' }), entry('x', { a: 'b' })], undefined],
  ])('%s', (_, entries, filters) => {
    expect(dividingFilters(entries)).toEqual(filters);
  });

  it('takes a large part of numbered lines', () => {
    const entries = Array.from({ length: 5000 }, (_, i) => entry(`request ${i} is done`));
    const text = JSON.parse(dividingFilters(entries)![0].slice(3));
    const matching = entries.filter(({ line }) => line.includes(text)).length;
    expect(Math.min(matching, 5000 - matching)).toBeGreaterThan(1250);
  });
});
