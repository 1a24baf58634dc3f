import { expect, it } from '@jest/globals';
import { joinSteps } from './engine/join-steps.ts';
import { parseSelector } from './parse/parse.ts';

const stored = ['', '0', '0.0', '0.00001', '1e-05', '1', '1.0', '1.00', '100', '100.0', '+Inf', 'p90'];

it.each([
  ['le="1.0"', '1 1.0'],
  ['quantile="0"', '0 0.0'],
  ['le="1e-05"', '0.00001 1e-05'],
  ['le="1.00"', '1.00'],
  ['le=""', ''],
  ['le=~"1.0|.Inf"', '1 1.0 +Inf'],
  ['le=~`1(\\.0)?`', '1 1.0'],
  ['le=~"10+|p.0"', '100 100.0 p90'],
  ['version="1.0"', '1.0'],
])('%s selects "%s", and its negation all others', (matcher, expected) => {
  const selected = (text: string) => stored.filter((value) => parseSelector(`x{${text}}`)[1]!.matches(value));
  expect(selected(matcher)).toEqual(expected.split(' '));
  const negated = matcher.replace(/=~?/, (operator) => (operator === '=' ? '!=' : '!~'));
  expect(selected(negated)).toEqual(stored.filter((value) => !expected.split(' ').includes(value)));
});

it('joins the parts of a result that spell a bound differently', () => {
  const part = (ms: number, ...bounds: string[]) => {
    const samples = { timesMs: Float64Array.of(ms), values: Float64Array.of(1), histograms: undefined };
    const series = bounds.map((le) => ({ labels: ['le', le], ...samples }));
    return { startMs: ms, endMs: ms, result: { type: 'matrix' as const, series, warnings: [], infos: [] } };
  };
  const joined = joinSteps([part(1, '1.0', '2.0', '3', '3.0'), part(2, '1', '2.0')]);
  const shown = 'series' in joined && joined.series.map(({ labels, timesMs }) => `${labels[1]}: ${timesMs}`);
  expect(shown).toEqual(['1: 1,2', '2.0: 1,2', '3: 1', '3.0: 1']);
});
