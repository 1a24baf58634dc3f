import { expect, it } from '@jest/globals';
import { durationCondition, quantityOf, timeParameter, traceIdIn } from './pasted.ts';

const [id, span] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7'];

it.each([
  [` ${id.toUpperCase()}\n`, { id }],
  [`traceparent: 00-${id}-${span}-01`, { id, span }],
  [`"trace_id": "0x${id}",`, { id }],
  [`https://tempo.example/trace/${id}?x=1`, { id }],
  ['4bf92f35-77b3-4da6-a3ce-929d0e0e4736', { id }],
  ['Root=1-4bf92f35-77b34da6a3ce929d0e0e4736;Sampled=1', { id }],
  ['4bf92f3577b3…', { id: '4bf92f3577b3' }],
  [`span_id=${span}`, { id: span }],
  ['checkout', undefined],
  [`${id}00`, undefined],
  ['', undefined],
])('finds the trace id in %j', (text, found) => expect(traceIdIn(text)).toEqual(found));

it.each([
  ['250', 'duration >= 250ms'],
  ['2 min', 'duration >= 120000ms'],
  ['>1s', 'duration > 1000ms'],
  ['< 1 ms', 'duration < 1ms'],
  ['≥ 1,5 Seconds', 'duration >= 1500ms'],
  ['1,500ms', 'duration >= 1500ms'],
  ['0,250 s', 'duration >= 250ms'],
  ['500 µs', 'duration >= 0.5ms'],
  ['duration > 1m 30s', 'duration > 90000ms'],
  ['1-2s', 'duration >= 1000ms && duration <= 2000ms'],
  ['slow', undefined],
  ['-1s', undefined],
  ['5 parsecs', undefined],
  ['1s } || { true', undefined],
  ['1e99', undefined],
])('reads the duration %j', (text, condition) => expect(durationCondition(text)).toBe(condition));

it.each([
  ['-0.5', undefined, -0.5],
  ['1e3', undefined, 1000],
  ['> 7%', '>', 0.07],
  ['<=250 ms', '<=', 0.25],
  ['1.5k/s', undefined, 1500],
  ['2 MiB', undefined, 2 ** 21],
  ['', undefined, Number.NaN],
  ['many', undefined, Number.NaN],
])('reads the quantity %j', (text, operator, value) => expect(quantityOf(text)).toEqual({ operator, value }));

it.each([
  ['now - 2h', 'now-2h'],
  ['1769868309', '1769868309000'],
  ['1769868309123456789', '1769868309123'],
  ['2026-01-31 14:05:09,123', '1769868309123'],
  ['"2026-01-31T15:05:09.123456+01:00"', '1769868309123'],
  ['2026-01-31', '1769817600000'],
  ['2026-13-01', ''],
  ['yesterday', ''],
])('reads the time %j', (text, parameter) => expect(timeParameter(text, 'Z')).toBe(parameter));
