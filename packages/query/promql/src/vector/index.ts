// What another language needs to evaluate operators on vectors, without the parser and the functions of PromQL.
export { formatGeneral } from '../format-number.ts';
export { arithmetic, comparisons, type Grouping, isComparison, isSetOperator, type Matching } from '../operators.ts';
export { parseGrouping, parseMatching } from '../parse/parse-grouping.ts';
export { quantileOf } from '../statistics.ts';
export { aggregate, aggregateTop, compareFloats } from './aggregate.ts';
export { setOperation, vectorWithScalar, vectorWithVector } from './binary.ts';
export { Budget } from './budget.ts';
export { computeLabels, workOfReplacement } from './compute-labels.ts';
export { Frame } from './frame.ts';
export { compareLabels, type Labels, labelsFrom, labelsKey, labelValue, withLabel } from './labels.ts';
export { mergeEqual } from './relabel.ts';

export { hasSamples, sizeOf, type Vector } from './series.ts';
