// The types of functions and aggregations. See https://prometheus.io/docs/prometheus/latest/querying/functions/.
import type { Aggregation } from '../operators.ts';

type ArgumentType = 'scalar' | 'string' | 'vector' | 'matrix';

/** The arguments and the result of a function or an aggregation. */
export interface Signature {
  readonly args: readonly ArgumentType[];
  /** Whether the last argument may be left out, and whether it may also be repeated. */
  readonly last?: 'optional' | 'repeated';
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
const ofDate: Signature = { args: ['vector'], last: 'optional' };

/** Every function that Prometheus has without a feature flag. */
export const functionSignatures = {
  ...all(ofVector, ['abs', 'ceil', 'floor', 'exp', 'sqrt', 'ln', 'log2', 'log10', 'sgn', 'deg', 'rad']),
  ...all(ofVector, ['sin', 'cos', 'tan', 'asin', 'acos', 'atan', 'sinh', 'cosh', 'tanh', 'asinh', 'acosh', 'atanh']),
  ...all(ofVector, ['absent', 'sort', 'sort_desc', 'timestamp']),
  ...all(ofVector, ['histogram_avg', 'histogram_count', 'histogram_sum', 'histogram_stddev', 'histogram_stdvar']),
  ...all(ofDate, ['minute', 'hour', 'day_of_week', 'day_of_month', 'day_of_year', 'days_in_month', 'month', 'year']),
  ...all(ofRange, ['rate', 'increase', 'delta', 'irate', 'idelta', 'deriv', 'changes', 'resets']),
  ...all(ofRange, ['avg_over_time', 'min_over_time', 'max_over_time', 'sum_over_time', 'count_over_time']),
  ...all(ofRange, ['stddev_over_time', 'stdvar_over_time', 'first_over_time', 'last_over_time']),
  ...all(ofRange, ['present_over_time', 'absent_over_time']),
  ...all({ args: ['vector', 'scalar'] }, ['clamp_min', 'clamp_max']),
  ...all({ args: [], result: 'scalar' }, ['pi', 'time']),
  clamp: { args: ['vector', 'scalar', 'scalar'] },
  histogram_fraction: { args: ['scalar', 'scalar', 'vector'] },
  histogram_quantile: { args: ['scalar', 'vector'] },
  label_join: { args: ['vector', 'string', 'string', 'string'], last: 'repeated' },
  label_replace: { args: ['vector', 'string', 'string', 'string', 'string'] },
  predict_linear: { args: ['matrix', 'scalar'] },
  quantile_over_time: { args: ['scalar', 'matrix'] },
  round: { args: ['vector', 'scalar'], last: 'optional' },
  scalar: { args: ['vector'], result: 'scalar' },
  vector: { args: ['scalar'] },
} satisfies Record<string, Signature>;

export type FunctionName = keyof typeof functionSignatures;

/** Every aggregation that Prometheus has without a feature flag. */
export const aggregationSignatures: Readonly<Record<Aggregation, Signature>> = {
  ...all(ofVector, ['sum', 'avg', 'min', 'max', 'count', 'group', 'stddev', 'stdvar']),
  ...all({ args: ['scalar', 'vector'] }, ['quantile', 'topk', 'bottomk']),
  count_values: { args: ['string', 'vector'] },
};

/** The functions that need a feature flag in Prometheus. They are refused by name. */
export const experimentalFunctions: ReadonlySet<string> = new Set([
  ...['info', 'sort_by_label', 'sort_by_label_desc', 'double_exponential_smoothing', 'histogram_quantiles'],
  ...['mad_over_time', 'ts_of_first_over_time', 'ts_of_last_over_time', 'ts_of_min_over_time', 'ts_of_max_over_time'],
  ...['min_of', 'max_of', 'start', 'end', 'step', 'range', 'start_timestamp'],
]);
