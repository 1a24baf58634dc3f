import { type Mask, rowsIn } from '@signaldb/query-kit';
import {
  type Aggregate,
  type AggregateName,
  aggregate,
  calculateScalars,
  compensated,
  type FieldExpression,
  type Pipeline,
  roundingErrorOf,
  type ScalarExpression,
  type Value,
  valueOfLiteral,
} from '@signaldb/traceql';
import { soleColumn } from '../fields/read-field.ts';
import { expressionReader } from '../filter/select-spans.ts';
import { numbersByValue, type Spans } from '../spans/spans.ts';
import type { Spansets } from './spansets.ts';

/** The value of a scalar expression for each spanset, by its number. */
export interface ScalarOfSet {
  (set: number): Value;
  /** The same as a number, which is faster; NaN if there is no value. Absent if it might not be exact. */
  readonly asNumber?: (set: number) => number;
}

/** Evaluates an expression over spansets. `run` evaluates a pipeline inside the expression for each spanset. */
export function evaluateScalar(
  spans: Spans,
  scalar: ScalarExpression,
  sets: Spansets,
  run: (pipeline: Pipeline) => Mask,
): ScalarOfSet {
  switch (scalar.node) {
    case 'scalar': {
      const value = valueOfLiteral(scalar.literal);
      const isExact = typeof value === 'number' || (typeof value === 'bigint' && Number.isSafeInteger(Number(value)));
      return isExact ? Object.assign(() => value, { asNumber: () => Number(value) }) : () => value;
    }
    case 'scalarArithmetic': {
      const [left, right] = [scalar.left, scalar.right].map((side) => evaluateScalar(spans, side, sets, run));
      return (set) => calculateScalars(scalar, left!(set), right!(set));
    }
    case 'piped':
      return evaluateScalar(spans, scalar.value, { ...sets, mask: run(scalar.pipeline) }, run);
    case 'aggregate':
      return aggregateSets(spans, scalar, sets);
  }
}

/** The aggregates that have to be part of the result, because a comparison uses them. */
export function aggregatesIn(scalar: ScalarExpression): Aggregate[] {
  if (scalar.node === 'aggregate') return [scalar];
  return scalar.node === 'scalarArithmetic' ? [scalar.left, scalar.right].flatMap(aggregatesIn) : [];
}

/** An aggregate over the numbers of each spanset. */
class Numbers {
  readonly #name: AggregateName;
  readonly #counts: Uint32Array;
  /** The sum, or the least or greatest number so far. */
  readonly #results: Float64Array;
  /** What rounding has taken from the sum. */
  readonly #errors: Float64Array;
  readonly #isWhole: boolean;
  /** Whether all results are exact as doubles. */
  isExact = true;

  constructor(name: AggregateName, sets: number, isWhole: boolean) {
    this.#name = name;
    this.#isWhole = isWhole;
    this.#counts = new Uint32Array(sets);
    this.#results = new Float64Array(sets);
    this.#errors = new Float64Array(isWhole ? 0 : sets);
  }

  add(set: number, value: number): void {
    if (Number.isNaN(value)) return;
    const isFirst = this.#counts[set]!++ === 0;
    const known = this.#results[set]!;
    let result = value;
    if (this.#name === 'min') result = isFirst || value < known ? value : known;
    else if (this.#name === 'max') result = isFirst || value > known ? value : known;
    else {
      result = known + value;
      if (!this.#isWhole) this.#errors[set]! += roundingErrorOf(known, value);
    }
    this.#results[set] = result;
    if (this.#isWhole && Math.abs(result) + Math.abs(value) > Number.MAX_SAFE_INTEGER) this.isExact = false;
  }

  /** NaN if the spanset has no numbers. */
  number(set: number): number {
    const count = this.#counts[set]!;
    if (count === 0) return Number.NaN;
    const result = this.#isWhole ? this.#results[set]! : compensated(this.#results[set]!, this.#errors[set]!);
    return this.#name === 'avg' ? result / count : result;
  }

  result(set: number): Value {
    if (this.#counts[set] === 0) return undefined;
    const number = this.number(set);
    return this.#isWhole && this.#name !== 'avg' ? BigInt(number) : number;
  }
}

/** The value of an aggregate for each spanset. */
export function aggregateSets(spans: Spans, { name, field }: Aggregate, sets: Spansets): ScalarOfSet {
  const { mask, setOf, count } = sets;
  if (field === undefined) {
    const counts = new Uint32Array(count);
    for (let row = 0; row < mask.length; row++) if (mask[row] === 1) counts[setOf[row]!]!++;
    return Object.assign((set: number) => BigInt(counts[set]!), { asNumber: (set: number) => counts[set]! });
  }
  const byValue = soleNumbers(spans, field);
  if (byValue !== undefined) {
    const { codes, values, isWhole } = byValue;
    const numbers = new Numbers(name, count, isWhole);
    for (let row = 0; row < mask.length; row++)
      if (mask[row] === 1 && codes[row] !== 0) numbers.add(setOf[row]!, values[codes[row]!]!);
    const asNumber = (set: number) => numbers.number(set);
    if (numbers.isExact) return Object.assign((set: number) => numbers.result(set), { asNumber });
  }
  const read = expressionReader(spans, field);
  const rowsOf = Map.groupBy(rowsIn(mask), (row) => setOf[row]!);
  return (set) => aggregate(name, rowsOf.get(set)?.map(read) ?? []);
}

/** The numbers of a field that is stored in a single column. */
function soleNumbers(spans: Spans, field: FieldExpression) {
  const column = soleColumn(spans, field);
  if (column === undefined) return undefined;
  const { codes, values } = column;
  if (values.kind !== 'long' && values.kind !== 'double') return undefined;
  return { codes, values: numbersByValue(values), isWhole: values.kind === 'long' };
}
