// The types of functions and aggregations. See https://prometheus.io/docs/prometheus/latest/querying/functions/.
import type { Aggregation } from '../operators.ts';

type ArgumentType = 'scalar' | 'string' | 'vector' | 'matrix';

/** The arguments and the result of a function or an aggregation. */
export interface Signature {
  readonly args: readonly ArgumentType[];
  /** If set, the last argument may be left out, or be given up to this many times. */
  readonly lastCountMax?: number;
  /** `vector` if absent. */
  readonly result?: 'scalar';
}

function all<const Name extends string>(
  signature: Signature,
  names: readonly Name[],
): Record<NoInfer<Name>, Signature> {
  return Object.fromEntries(names.map((name) => [name, signature])) as Record<Name, Signature>;
}

const ofVector: Signature = { args: ['vector'] };
const ofRange: Signature = { args: ['matrix'] };
const ofDate: Signature = { args: ['vector'], lastCountMax: 1 };

/** The functions of Prometheus, including its experimental ones. */
export const functionSignatures = {
  ...all(ofVector, ['abs', 'ceil', 'floor', 'exp', 'sqrt', 'ln', 'log2', 'log10', 'sgn', 'deg', 'rad']),
  ...all(ofVector, ['sin', 'cos', 'tan', 'asin', 'acos', 'atan', 'sinh', 'cosh', 'tanh', 'asinh', 'acosh', 'atanh']),
  ...all(ofVector, ['absent', 'sort', 'sort_desc', 'timestamp']),
  ...all(ofVector, ['histogram_avg', 'histogram_count', 'histogram_sum', 'histogram_stddev', 'histogram_stdvar']),
  ...all(ofDate, ['minute', 'hour', 'day_of_week', 'day_of_month', 'day_of_year', 'days_in_month', 'month', 'year']),
  ...all(ofRange, ['rate', 'increase', 'delta', 'irate', 'idelta', 'deriv', 'changes', 'resets']),
  ...all(ofRange, ['avg_over_time', 'min_over_time', 'max_over_time', 'sum_over_time', 'count_over_time']),
  ...all(ofRange, ['stddev_over_time', 'stdvar_over_time', 'first_over_time', 'last_over_time']),
  ...all(ofRange, ['present_over_time', 'absent_over_time', 'mad_over_time']),
  ...all(ofRange, ['ts_of_first_over_time', 'ts_of_last_over_time', 'ts_of_min_over_time', 'ts_of_max_over_time']),
  ...all({ args: ['vector', 'string'], lastCountMax: Infinity }, ['sort_by_label', 'sort_by_label_desc']),
  ...all({ args: ['scalar', 'scalar'], result: 'scalar' }, ['min_of', 'max_of']),
  ...all({ args: ['vector', 'scalar'] }, ['clamp_min', 'clamp_max']),
  ...all({ args: [], result: 'scalar' }, ['pi', 'time', 'start', 'end', 'range', 'step']),
  clamp: { args: ['vector', 'scalar', 'scalar'] },
  double_exponential_smoothing: { args: ['matrix', 'scalar', 'scalar'] },
  histogram_fraction: { args: ['scalar', 'scalar', 'vector'] },
  histogram_quantile: { args: ['scalar', 'vector'] },
  histogram_quantiles: { args: ['vector', 'string', 'scalar', 'scalar'], lastCountMax: 9 },
  info: { args: ['vector', 'vector'], lastCountMax: 1 },
  label_join: { args: ['vector', 'string', 'string', 'string'], lastCountMax: Infinity },
  label_replace: { args: ['vector', 'string', 'string', 'string', 'string'] },
  predict_linear: { args: ['matrix', 'scalar'] },
  quantile_over_time: { args: ['scalar', 'matrix'] },
  integral: { args: ['matrix', 'scalar'], lastCountMax: 1 },
  round: { args: ['vector', 'scalar'], lastCountMax: 1 },
  scalar: { args: ['vector'], result: 'scalar' },
  vector: { args: ['scalar'] },
} satisfies Record<string, Signature>;

export type FunctionName = keyof typeof functionSignatures;

/** The aggregations of Prometheus. */
export const aggregationSignatures: Readonly<Record<Aggregation, Signature>> = {
  ...all(ofVector, ['sum', 'avg', 'min', 'max', 'count', 'group', 'stddev', 'stdvar']),
  ...all({ args: ['scalar', 'vector'] }, ['quantile', 'topk', 'bottomk', 'limitk', 'limit_ratio']),
  count_values: { args: ['string', 'vector'] },
};
