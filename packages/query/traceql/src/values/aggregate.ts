import type { AggregateName } from '../ast.ts';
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
  if (others.length === 0) return calculate('+', whole, 0n) as bigint | number;
  let [sum, error] = [Number(whole), 0];
  for (const value of others) {
    error += roundingErrorOf(sum, value);
    sum += value;
  }
  return compensated(sum, error);
}

/**
 * What `a + b` loses by rounding, exactly (Knuth's TwoSum). Adding up these errors doubles the precision of a sum, so
 * that its rounded value doesn't depend on the order of its terms, unless they cancel each other almost completely.
 */
export function roundingErrorOf(a: number, b: number): number {
  const sum = a + b;
  const partOfB = sum - a;
  return a - (sum - partOfB) + (b - partOfB);
}

/** A sum, corrected by its rounding errors. */
export function compensated(sum: number, error: number): number {
  return Number.isFinite(sum) ? sum + error : sum;
}

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);
const exponentBias = 1023;
/** The bits of the mantissa in the upper word of a double. */
const mantissaBits = 20;

/** The number of a value's bucket in `histogram_over_time`. Buckets are numbered from 0 in ascending order. */
export function bucketNumberOf(value: number): number {
  if (value <= 0) return 0;
  double[0] = value;
  const isPowerOfTwo = (words[1]! & ((1 << mantissaBits) - 1)) === 0 && words[0] === 0;
  return (words[1]! >>> mantissaBits) + (isPowerOfTwo ? 0 : 1);
}

/** The greatest value in a bucket: a power of two, or 0 for the bucket of all values up to 0. */
export const bucketBound = (number: number): number => (number === 0 ? 0 : 2 ** (number - exponentBias));
