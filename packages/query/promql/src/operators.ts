// The operators of the language. The parser and the operations on vectors share these definitions.

const setOperators = ['and', 'or', 'unless'] as const;

export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%' | '^' | 'atan2';
export type ComparisonOperator = '==' | '!=' | '<' | '<=' | '>' | '>=';
export type SetOperator = (typeof setOperators)[number];
/** An operator between two samples. `</` and `>/` keep the observations of a histogram below or above a value. */
export type SampleOperator = ArithmeticOperator | ComparisonOperator | '</' | '>/';
export type BinaryOperator = SampleOperator | SetOperator;

/** Whether the operator filters its left side, or gives 0 and 1 with `bool`. */
export const isComparison = (operator: string): operator is ComparisonOperator => Object.hasOwn(comparisons, operator);

/** Whether the operator selects samples by their labels alone. */
export const isSetOperator = (operator: string): operator is SetOperator =>
  (setOperators as readonly string[]).includes(operator);

/** An aggregation that has no parameter, and gives one sample for each group. */
export type Reduction = 'sum' | 'avg' | 'min' | 'max' | 'count' | 'group' | 'stddev' | 'stdvar';
export type Aggregation = Reduction | 'quantile' | 'topk' | 'bottomk' | 'limitk' | 'limit_ratio' | 'count_values';

/** The labels by which series are grouped or matched: those named (`by`, `on`), or all others except the metric name. */
export interface Grouping {
  readonly without: boolean;
  readonly names: readonly string[];
}

/** How the series of two vectors are paired. */
export interface Matching extends Grouping {
  /** The side that may have several series for one of the other side: `group_left` or `group_right`. */
  readonly many?: 'left' | 'right';
  /** The labels that are copied from the other side. */
  readonly include: readonly string[];
}

/** Raises to a power as IEEE 754 defines it. JavaScript's `**` gives NaN for `1 ** NaN` and `(±1) ** ±Infinity`. */
const power = (base: number, exponent: number): number =>
  base === 1 || (base === -1 && Math.abs(exponent) === Infinity) ? 1 : base ** exponent;

/** The result of each arithmetic operator for two floats. */
export const arithmetic: Readonly<Record<ArithmeticOperator, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
  '^': power,
  atan2: Math.atan2,
};

/** The result of each comparison for two floats. */
export const comparisons: Record<ComparisonOperator, (left: number, right: number) => boolean> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
};
