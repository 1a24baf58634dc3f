// Values and operations on them. The engine and the reference interpreter share these rules.
import type { ArithmeticOperator, ComparisonOperator, Literal } from '../ast.ts';
import { kindCodes, statusCodes } from '../intrinsics.ts';

/** A status or kind, with OTLP's number. */
export interface Keyword {
  readonly type: 'status' | 'kind';
  readonly code: number;
}

/** Integers, and durations in nanoseconds, are `bigint`. Floating-point numbers are `number`. */
export type Scalar = string | bigint | number | boolean | Keyword;

/**
 * The value of an expression. It has several elements if an attribute is an array, or if a span has several events or
 * links. Undefined stands for nil.
 */
export type Value = Scalar | readonly Scalar[] | undefined;

export type OrderOperator = Exclude<ComparisonOperator, '=~' | '!~'>;

/** The elements of a value. */
export function scalarsOf(value: Value): readonly Scalar[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? value : [value as Scalar];
}

/** Converts elements to a value: none become nil, and a single one becomes itself. */
export function valueOfMany(values: readonly Scalar[]): Value {
  return values.length > 1 ? values : values[0];
}

/** A text that is equal for values that are equal and have the same type. Spans are grouped by it. */
export function keyOf(value: Value): string {
  if (value === undefined) return 'nil';
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  if (typeof value === 'object') return `${(value as Keyword).type} ${(value as Keyword).code}`;
  return typeof value === 'string' ? JSON.stringify(value) : `${typeof value} ${value}`;
}

/** Returns the distinct scalars in these values. Their order doesn't depend on the order of the input. */
export function differentScalars(values: readonly Value[]): readonly Scalar[] {
  const byKey = new Map(values.flatMap(scalarsOf).map((value) => [keyOf(value), value]));
  return [...byKey].sort(([a], [b]) => compareText(a, b)).map(([, value]) => value);
}

export function valueOfLiteral(literal: Literal): Scalar | undefined {
  switch (literal.type) {
    case 'nil':
      return undefined;
    case 'status':
      return { type: 'status', code: statusCodes[literal.value] };
    case 'kind':
      return { type: 'kind', code: kindCodes[literal.value] };
    default:
      return literal.value;
  }
}

/**
 * Whether a comparison is true.
 *
 * - Numbers compare with numbers by their value, whether or not they are integers. Texts compare with texts, by their
 *   UTF-8 bytes. Booleans, statuses and kinds only compare with their own type. Any comparison between different types
 *   is false, including `!=`.
 * - A comparison with nil is false, including `!=`. (`= nil` and `!= nil` are another node, `exists`.)
 * - If there are several values, one of them has to meet the comparison. But `!=` is true if none is equal and at least
 *   one has the right type.
 */
export function compareValues(operator: OrderOperator, left: Value, right: Value): boolean {
  // The most frequent cases.
  if (typeof left === 'string' && typeof right === 'string' && (operator === '=' || operator === '!='))
    return (left === right) === (operator === '=');
  if (isNumber(left) && isNumber(right))
    return operator === '!=' ? !passes('=', left, right) : passes(operator, left, right);
  if (operator !== '!=') return someComparable(left, right, (a, b) => passes(operator, a, b));
  return someComparable(left, right, () => true) && !someComparable(left, right, (a, b) => passes('=', a, b));
}

function someComparable(left: Value, right: Value, test: (a: Scalar, b: Scalar) => boolean): boolean {
  const others = scalarsOf(right);
  return scalarsOf(left).some((a) => others.some((b) => typeOfScalar(a) === typeOfScalar(b) && test(a, b)));
}

/** The types within which values can be compared. */
export function typeOfScalar(value: Scalar): 'number' | 'string' | 'boolean' | 'status' | 'kind' {
  const type = typeof value;
  if (type === 'object') return (value as Keyword).type;
  return type === 'bigint' ? 'number' : (type as 'number');
}

function passes(operator: Exclude<OrderOperator, '!='>, left: Scalar, right: Scalar): boolean {
  const order = orderOf(left, right);
  if (operator === '=') return order === 0;
  // Booleans, statuses and kinds have no order.
  if (typeof left === 'boolean' || typeof left === 'object') return false;
  switch (operator) {
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '>':
      return order > 0;
    case '>=':
      return order >= 0;
  }
}

/** Negative if the left value is less, 0 if both are equal, NaN if they can't be ordered. Both have the same type. */
function orderOf(left: Scalar, right: Scalar): number {
  if (typeof left === 'string') return compareText(left, right as string);
  if (typeof left === 'object') return left.code === (right as Keyword).code ? 0 : Number.NaN;
  if (typeof left === 'boolean') return left === right ? 0 : Number.NaN;
  const other = right as number | bigint;
  // Integers and floating-point numbers are compared by value. Only NaN is neither less, greater nor equal.
  return left < other ? -1 : left > other ? 1 : left >= other ? 0 : Number.NaN;
}

/**
 * Compares by UTF-8 bytes, which is the order of the code points. JavaScript compares UTF-16 units. Their order differs
 * for characters that need two of them.
 */
export function compareText(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  let i = 0;
  while (i < length && a.charCodeAt(i) === b.charCodeAt(i)) i++;
  if (i === length) return a.length - b.length;
  const [x, y] = [a.charCodeAt(i), b.charCodeAt(i)];
  const isPair = (unit: number) => unit >= 0xd800 && unit < 0xe000;
  return isPair(x) === isPair(y) ? x - y : isPair(x) ? 1 : -1;
}

const intMax = 2n ** 63n;

/**
 * Calculates with two numbers. The result is nil if an operand isn't a number. Two integers give an integer, also for a
 * division (`7 / 2` is 3), or a floating-point number if the result doesn't fit 64 bits. Dividing an integer by 0 gives
 * nil. If one operand has several elements, so has the result. If both have several, the result is nil, because there
 * could be very many pairs.
 */
export function calculate(operator: ArithmeticOperator, left: Value, right: Value): Value {
  if (Array.isArray(left) || Array.isArray(right)) return calculateEach(operator, scalarsOf(left), scalarsOf(right));
  if (typeof left === 'bigint' && typeof right === 'bigint' && operator !== '^') {
    if (right === 0n && (operator === '/' || operator === '%')) return undefined;
    const result = wholeOperations[operator](left, right);
    return result >= -intMax && result < intMax ? result : Number(result);
  }
  if (!isNumber(left) || !isNumber(right)) return undefined;
  const result = operations[operator](Number(left), Number(right));
  return typeof left === 'bigint' && typeof right === 'bigint' && Number.isSafeInteger(result)
    ? BigInt(result)
    : result;
}

function calculateEach(operator: ArithmeticOperator, left: readonly Scalar[], right: readonly Scalar[]): Value {
  if (left.length > 1 && right.length > 1) return undefined;
  return valueOfMany(left.flatMap((a) => right.flatMap((b) => scalarsOf(calculate(operator, a, b)))));
}

const isNumber = (value: Value): value is number | bigint => typeof value === 'number' || typeof value === 'bigint';

const wholeOperations = {
  '+': (a: bigint, b: bigint) => a + b,
  '-': (a: bigint, b: bigint) => a - b,
  '*': (a: bigint, b: bigint) => a * b,
  '/': (a: bigint, b: bigint) => a / b,
  '%': (a: bigint, b: bigint) => a % b,
};

const operations: Readonly<Record<ArithmeticOperator, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '%': (a, b) => a % b,
  '^': (a, b) => a ** b,
};
