// LogQL that counts lines by a field, or charts a field's number.
import { labelOfField } from '@signaldb/logql/search';
import { quote } from './queries.ts';

/** What the console knows of a field. */
export interface LogField {
  readonly name: string;
  /** Whether it was seen only as a stream label, or is the level. Its counts then need no lines. */
  readonly isLabel: boolean;
  /** Set if most of its values are numbers of this kind. */
  readonly unit?: keyof typeof unitPatterns | undefined;
}

const unitPatterns = {
  number: /^-?\d{1,15}(\.\d+)?(e[-+]?\d+)?$/i,
  duration: /^-?(\d+(\.\d+)?([nuµμm]?s|[mh]))+$/,
  bytes: /^\d+(\.\d+)? ?([kmgt]i?)?b$/i,
};

/** The kind of number that more than half of the values are. */
export const unitOfValues = (values: readonly string[]): LogField['unit'] =>
  (['number', 'duration', 'bytes'] as const).find(
    (unit) => 2 * values.filter((value) => unitPatterns[unit].test(value)).length > values.length,
  );

/** The titles of the ways to reduce the numbers of a step. The first is the default. */
export const statistics: ReadonlyMap<string, string> = new Map([
  ['avg', 'Average'],
  ['0.5', 'Median'],
  ['0.95', '95th percentile'],
  ['0.99', '99th percentile'],
  ['max', 'Maximum'],
  ['min', 'Minimum'],
  ['sum', 'Sum'],
]);

/** A metric that is computed from log lines. If `of` is absent, it counts the lines. */
export interface LogMetric {
  readonly by?: LogField | undefined;
  /** Keeps only these values of `by`. */
  readonly values?: readonly string[];
  readonly of?: LogField | undefined;
  readonly statistic?: string;
}

/** The query for a metric of some lines. A line whose field is no number is left out of a statistic. */
export function logMetricQuery(
  lines: string,
  { by, values, of, statistic = 'avg' }: LogMetric,
  window: string,
): string {
  const label = by ? labelOfField(by.name) : '';
  const pipeline = [
    lines,
    ...[by, of].flatMap((field) => (field && !field.isLabel ? `field ${quote(field.name)}` : [])),
    ...(values?.length ? [`(${values.map((value) => `${label}=${quote(value)}`).join(' or ')})`] : []),
    'drop __error__',
  ].join('\n| ');
  const sum = by ? `sum by (${label}) ` : 'sum';
  if (!of) return `${sum}(count_over_time(${pipeline} [${window}]))`;
  const number = of.unit && of.unit !== 'number' ? `${of.unit}(${labelOfField(of.name)})` : labelOfField(of.name);
  const samples = `${pipeline}\n| unwrap ${number} | __error__="" [${window}]`;
  if (statistic === 'sum') return `${sum}(sum_over_time(${samples}))`;
  const call = Number(statistic) ? `quantile_over_time(${statistic}, ` : `${statistic}_over_time(`;
  return `${call}${samples}) by (${label})`;
}
