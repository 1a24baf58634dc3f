// The tree of a parsed query. Regular expressions, patterns and templates in it are already compiled.

import type { Grouping, Matching } from '@signaldb/promql/vector';
import type { Matcher, Regexp } from '@signaldb/query-kit/patterns';
import type { Template } from './template/nodes.ts';
import type { JsonPath } from './values/json-path.ts';
import type { LinePattern } from './values/line-pattern.ts';
import type { Needs } from './values/regexp.ts';
import type { Unit } from './values/units.ts';

/** One alternative of a line filter. */
export interface LineTest {
  readonly text: string;
  /** `word` and `term` belong to a search. A `text` or a `word` matches exactly the lines that have what it needs. */
  readonly kind: 'text' | 'regexp' | 'pattern' | 'ip' | 'word' | 'term';
  readonly matches: (line: string) => boolean;
  readonly needs: Needs | undefined;
  /** If set, the test applies to the value of this label, and not to the line. Without a name, any label may pass it. */
  readonly label?: { readonly name: string | undefined };
}

/** Keeps the lines that pass any of the tests or, if the operator begins with `!`, none of them. */
export interface LineFilter {
  readonly type: 'line-filter';
  readonly operator: '|=' | '!=' | '|~' | '!~' | '|>' | '!>';
  readonly tests: readonly LineTest[];
}

/** A term of the stage `search`. */
export interface SearchTerm {
  readonly type: 'term';
  readonly isNegated: boolean;
  /** It tests the line or, for a field, each of its values in the line. */
  readonly test: LineTest;
  /** The term also holds if one of these passes. */
  readonly labelTests: readonly LineTest[];
  /** What the word index is asked for in place of `test.needs`. */
  readonly indexNeeds: Needs | undefined;
  /** The same without the name of the field. A label that passes has it too. */
  readonly valueNeeds?: Needs | undefined;
  readonly field?: {
    readonly name: string;
    /** If a line has this label, its text isn't tested. */
    readonly label: string;
    /** Whether only the first value counts. */
    readonly isExact: boolean;
    /** The number that the field is compared with. */
    readonly threshold?: { readonly unit: Unit; readonly value: number } | undefined;
  };
}

/** A search in which only terms are negated. */
export type SearchFilter = SearchTerm | { readonly type: 'and' | 'or'; readonly parts: readonly SearchFilter[] };

export type Comparison = '==' | '!=' | '<' | '<=' | '>' | '>=';

/** A condition on labels. `text` is the constant as it was written. */
export type LabelFilter =
  | { readonly type: 'matcher'; readonly matcher: Matcher }
  | {
      readonly type: 'comparison';
      readonly name: string;
      readonly operator: Comparison;
      readonly unit: Unit;
      readonly value: number;
      readonly text: string;
    }
  | {
      readonly type: 'ip';
      readonly name: string;
      readonly operator: '=' | '!=';
      readonly text: string;
      readonly matches: (value: string) => boolean;
    }
  | { readonly type: 'and' | 'or'; readonly left: LabelFilter; readonly right: LabelFilter };

/** A label that `json` or `logfmt` is asked for, and where its value is. */
export interface Extraction {
  readonly name: string;
  readonly text: string;
  readonly path: JsonPath;
}

/** Sets a label from a template, or renames the label `from`. */
export type LabelFormat = { readonly name: string } & ({ readonly template: Template } | { readonly from: string });

/** A label of `drop` or `keep`. With a matcher, only some of its values are meant. */
export interface NamedLabel {
  readonly name: string;
  readonly matcher?: Matcher;
}

/** A parser without `extractions` extracts all fields. */
export type Stage =
  | LineFilter
  | { readonly type: 'label-filter'; readonly filter: LabelFilter }
  | { readonly type: 'search'; readonly text: string; readonly filter: SearchFilter }
  | { readonly type: 'field'; readonly name: string }
  | { readonly type: 'json'; readonly extractions: readonly Extraction[] }
  | {
      readonly type: 'logfmt';
      readonly extractions: readonly Extraction[];
      readonly strict: boolean;
      readonly keepEmpty: boolean;
    }
  | { readonly type: 'regexp'; readonly regexp: Regexp }
  | { readonly type: 'pattern'; readonly text: string; readonly pattern: LinePattern }
  | { readonly type: 'unpack' | 'decolorize' }
  | { readonly type: 'line_format'; readonly template: Template }
  | { readonly type: 'label_format'; readonly formats: readonly LabelFormat[] }
  | { readonly type: 'drop' | 'keep'; readonly labels: readonly NamedLabel[] };

/** A selector with its pipeline. */
export interface LogQuery {
  readonly type: 'logs';
  readonly matchers: readonly Matcher[];
  readonly stages: readonly Stage[];
}

/** Takes the value of a sample from a label. The filters follow the conversion, so they can test its errors. */
export interface Unwrap {
  readonly name: string;
  readonly conversion: 'duration' | 'duration_seconds' | 'bytes' | undefined;
  readonly filters: readonly LabelFilter[];
}

/** For each function over a range: whether it needs `unwrap`, and whether it may have `by` or `without`. */
export const rangeFunctions = {
  count_over_time: { unwrap: 'never', groups: false },
  bytes_over_time: { unwrap: 'never', groups: false },
  bytes_rate: { unwrap: 'never', groups: false },
  rate: { unwrap: 'optional', groups: false },
  absent_over_time: { unwrap: 'optional', groups: false },
  rate_counter: { unwrap: 'always', groups: false },
  sum_over_time: { unwrap: 'always', groups: false },
  avg_over_time: { unwrap: 'always', groups: true },
  min_over_time: { unwrap: 'always', groups: true },
  max_over_time: { unwrap: 'always', groups: true },
  first_over_time: { unwrap: 'always', groups: true },
  last_over_time: { unwrap: 'always', groups: true },
  stddev_over_time: { unwrap: 'always', groups: true },
  stdvar_over_time: { unwrap: 'always', groups: true },
  quantile_over_time: { unwrap: 'always', groups: true },
} as const;

export type RangeFunction = keyof typeof rangeFunctions;

/** A function of the lines in the window (t − offset − range, t − offset]. */
export interface RangeAggregation {
  readonly type: 'range';
  readonly operator: RangeFunction;
  readonly parameter: number | undefined;
  readonly logs: LogQuery;
  readonly unwrap: Unwrap | undefined;
  readonly rangeNs: bigint;
  readonly offsetNs: bigint;
  readonly grouping: Grouping | undefined;
  /** Whether the grouping is that of `max` or `min` around it. Parsers then read whole lines, as without a grouping. */
  readonly isGroupedEarly?: boolean;
}

export const vectorFunctions = [
  'sum',
  'avg',
  'min',
  'max',
  'count',
  'stddev',
  'stdvar',
  'topk',
  'bottomk',
  'approx_topk',
  'sort',
  'sort_desc',
] as const;

export interface VectorAggregation {
  readonly type: 'aggregation';
  readonly operator: (typeof vectorFunctions)[number];
  readonly parameter: number | undefined;
  readonly grouping: Grouping | undefined;
  readonly operand: MetricQuery;
}

/** The binary operators, from those that bind least to those that bind most. */
export const precedence = [
  ['or'],
  ['and', 'unless'],
  ['==', '!=', '<', '<=', '>', '>='],
  ['+', '-'],
  ['*', '/', '%'],
  ['^'],
] as const;

export interface Binary {
  readonly type: 'binary';
  readonly operator: (typeof precedence)[number][number];
  readonly bool: boolean;
  readonly matching: Matching | undefined;
  readonly left: MetricQuery;
  readonly right: MetricQuery;
}

export interface LabelReplace {
  readonly type: 'label_replace';
  readonly operand: MetricQuery;
  readonly name: string;
  readonly replacement: string;
  readonly from: string;
  readonly text: string;
  /** `text`, anchored at both ends. */
  readonly regexp: Regexp;
}

/** The parser has replaced operators between two numbers by their result. */
export type MetricQuery =
  | RangeAggregation
  | VectorAggregation
  | Binary
  | LabelReplace
  | { readonly type: 'number' | 'vector'; readonly value: number };

export type Expression = LogQuery | MetricQuery;

/** Whether the query returns lines. All others return numbers. */
export const isLogQuery = (expression: Expression): expression is LogQuery => expression.type === 'logs';
