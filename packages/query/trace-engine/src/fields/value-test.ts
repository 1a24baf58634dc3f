// Tests of a field's values against a constant: made once per query, applied once per distinct value.

import type { Values } from '@signaldb/columns';
import { longRange, markDoubles, markEqual, markLongs, markTexts } from '@signaldb/query-kit';
import type { Pattern } from '@signaldb/query-kit/patterns';
import {
  type ComparisonOperator,
  compareValues,
  type Literal,
  type Scalar,
  typeOfScalar,
  valueOfLiteral,
} from '@signaldb/traceql';
import { patternsOf } from './bounded-pattern.ts';

export type ScalarType = ReturnType<typeof typeOfScalar>;
/** `!=` and `!~` aren't asked of single values: they hold where there is a value and none is equal or matches. */
export type PositiveOperator = Exclude<ComparisonOperator, '!=' | '!~'>;

export interface ValueTest {
  /** Values of other types don't pass. */
  readonly type: ScalarType;
  passes(value: Scalar): boolean;
  /**
   * Sets 1 in `hits` for each value that passes, and returns whether any does. Statuses and kinds are the numbers in `values`; all values
   * are of the test's type.
   */
  mark(values: Values, hits: Uint8Array): boolean;
}

/** A test that every value of a type passes. */
export function isOfType(type: ScalarType): ValueTest {
  return {
    type,
    passes: (value) => typeOfScalar(value) === type,
    mark(values, hits) {
      hits.fill(1, 1);
      return values.count > 0;
    },
  };
}

/** A test that these integers pass, also as doubles. */
export function isOneOf(integers: ReadonlySet<bigint>): ValueTest {
  const passes = (value: Scalar): boolean =>
    integers.has(Number.isInteger(value) ? BigInt(value as number) : (value as bigint));
  return {
    type: 'number',
    passes,
    mark(values, hits) {
      const numbers = values.kind === 'long' ? values.longs : values.kind === 'double' ? values.doubles : [];
      for (let code = 1; code <= values.count; code++) hits[code] = passes(numbers[code]!) ? 1 : 0;
      return hits.includes(1);
    },
  };
}

/** The test that an operator makes of a constant. */
export function testAgainst(operator: PositiveOperator, literal: Literal): ValueTest {
  const wanted = valueOfLiteral(literal);
  if (wanted === undefined) throw new TypeError('nil is asked for by "exists"');
  const type = typeOfScalar(wanted);
  if (operator === '=~') return patternTest(patternsOf(literal)(wanted as string));
  const passes = (value: Scalar): boolean => compareValues(operator, value, wanted);
  const number = typeof wanted === 'object' ? BigInt(wanted.code) : (wanted as bigint | number);
  const range = type === 'string' || type === 'boolean' ? undefined : longRange(operator, number);
  return {
    type,
    passes,
    mark(values, hits) {
      switch (values.kind) {
        case 'text':
          return operator === '=' ? markEqual(values, wanted as string, hits) : markTexts(values, passes, hits);
        case 'long':
          return range !== undefined && markLongs(values, range, hits);
        case 'double':
          return markDoubles(values, operator, number, hits);
        case 'bool':
          hits[1] = Number(passes(false));
          hits[2] = Number(passes(true));
          return hits[1] + hits[2] > 0;
      }
    },
  };
}

function patternTest({ matches, contains }: Pattern): ValueTest {
  return {
    type: 'string',
    passes: (value) => typeof value === 'string' && matches(value),
    mark(values, hits) {
      if (values.kind !== 'text') return false;
      // All texts at once, first: most of the time there is no match.
      if (contains && !contains.some((part) => values.bytes.includes(part))) return false;
      return markTexts(values, matches, hits);
    },
  };
}
