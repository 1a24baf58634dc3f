import type { AggregateName, MetricsFunction } from '../ast.ts';
import { calculate, compareValues, type Scalar, scalarsOf, type Value } from './values.ts';

/** The numbers among some values. Every element of an array, and every event, counts. NaN is left out. */
export function numbersOf(values: readonly Value[]): (bigint | number)[] {
  const isNumber = (value: Scalar): value is bigint | number =>
    typeof value === 'bigint' || (typeof value === 'number' && !Number.isNaN(value));
  return values.flatMap((value) => scalarsOf(value).filter(isNumber));
}

/**
 * Calculates an aggregate over an expression's values, one for each span. `count` counts the spans. All others are nil
 * if there are no numbers.
 */
export function aggregate(name: AggregateName, values: readonly Value[]): bigint | number | undefined {
  if (name === 'count') return BigInt(values.length);
  const numbers = numbersOf(values);
  if (numbers.length === 0) return undefined;
  if (name === 'min' || name === 'max') return numbers.reduce((a, b) => (isFurther(name, b, a) ? b : a));
  const sum = sumOf(numbers);
  return name === 'sum' ? sum : Number(sum) / numbers.length;
}

/** Of an integer and a floating-point number that are equal, the integer is taken, whichever comes first. */
function isFurther(name: 'min' | 'max', value: bigint | number, known: bigint | number): boolean {
  if (compareValues('=', value, known)) return typeof value === 'bigint';
  return compareValues(name === 'min' ? '<' : '>', value, known);
}

/** Adds integers exactly before the other numbers, so that the result doesn't depend on their order. */
function sumOf(numbers: readonly (bigint | number)[]): bigint | number {
  const whole = numbers.reduce<bigint>((sum, value) => (typeof value === 'bigint' ? sum + value : sum), 0n);
  const others = numbers.filter((value) => typeof value === 'number');
  if (others.length > 0) return others.reduce((a, b) => a + b, Number(whole));
  return calculate('+', whole, 0n) as bigint | number;
}

/** The aggregate that a metrics function calculates for each step. */
export const aggregateOf: Readonly<Partial<Record<MetricsFunction, AggregateName>>> = {
  rate: 'count',
  count_over_time: 'count',
  min_over_time: 'min',
  max_over_time: 'max',
  avg_over_time: 'avg',
  sum_over_time: 'sum',
};

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);
const smallestNormal = 2 ** -1022;

/**
 * The bucket of `histogram_over_time`: the smallest power of two that isn't less than the value, or 0 for values up to
 * 0.
 */
export function bucketOf(value: bigint | number): number {
  const number = Number(value);
  if (number <= 0) return 0;
  if (!Number.isFinite(number) || number < smallestNormal) return number <= smallestNormal ? smallestNormal : number;
  // The mantissa of a power of two is zero.
  double[0] = number;
  const isPower = (words[1]! & 0xfffff) === 0 && words[0] === 0;
  words[0] = 0;
  words[1]! &= ~0xfffff;
  return isPower ? number : double[0]! * 2;
}
