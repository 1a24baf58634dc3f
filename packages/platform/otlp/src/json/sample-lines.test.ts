import { describe, expect, it } from '@jest/globals';
import { parseSampleLine } from './sample-lines.ts';

const line = (value: string, label = '"x"') => `{"metric":{"a":${label}},"timestamps":[-5],"values":[${value}]}`;

describe('a line of VictoriaMetrics’ import format', () => {
  it.each([
    ['1e+06', 1e6],
    ['-0', -0],
    ['NaN', Number.NaN],
    ['null', Number.NaN],
    ['+Inf', Number.POSITIVE_INFINITY],
    ['-Inf', Number.NEGATIVE_INFINITY],
    ['"-Infinity"', Number.NEGATIVE_INFINITY],
  ])('has the value %s', (text, value) => {
    expect(parseSampleLine(line(text))).toEqual({ labels: { a: 'x' }, timestamps: [-5], values: [value] });
  });

  it.each([
    ['"+Inf NaN"', '+Inf NaN'],
    [String.raw`"\a\v\x00\x22\n\u00a0\U0001f600"`, '\x07\v\0"\n\u00a0😀'],
    [String.raw`"\\x41 \" NaN"`, String.raw`\x41 " NaN`],
    [String.raw`"\xff"`, '\ufffd'],
  ])('has the label %s', (text, label) => {
    expect(parseSampleLine(line('1', text)).labels).toEqual({ a: label });
  });

  it.each([
    ['null', /expected \{"metric"/],
    ['{"metric":{}}', /expected \{"metric"/],
    [line('1,2'), /1 timestamps for 2 values/],
    [line('"one"'), /values must be numbers/],
    [line('1', '7'), /labels must be strings/],
    [line('1').replace('-5', '1.5'), /milliseconds/],
    [line('1', String.raw`"\U00110000"`), /JSON/],
    ['{"a\\"b', /JSON/],
  ])('rejects %s', (text, message) => {
    expect(() => parseSampleLine(text)).toThrow(message);
  });

  it.each([
    ['nested lists', '['.repeat(1 << 20), /more than 100 lists and objects/],
    ['a list of objects', line('{},'.repeat(200)), /more than 100 lists and objects/],
    ['too many values', line(','.repeat(2_000_000)), /too many samples/],
    ['too many labels', line('1', `"x"${',"b":""'.repeat(10_000)}`), /more than 10000 labels/],
  ])('rejects %s before it parses them', (_, text, message) => {
    expect(() => parseSampleLine(text)).toThrow(message);
  });

  it('takes any number of brackets in a label', () => {
    const value = '"[{:'.repeat(20_000);
    expect(parseSampleLine(line('1', JSON.stringify(value))).labels).toEqual({ a: value });
  });
});
