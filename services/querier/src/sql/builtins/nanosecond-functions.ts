// Most of DuckDB's date functions take a TIMESTAMP_NS as a TIMESTAMP, and that cast rounds: 23:59:59.999999999 would be
// in the next day. In a session with such a column, macros hide these functions and truncate first.
import { bucketFunctions, type ScalarFunction } from './scalar-functions.ts';

const isFine = (moment: string): string => `typeof(${moment}) = 'TIMESTAMP_NS'`;

function truncated(moment: string): string {
  const fine = `CAST(${moment} AS TIMESTAMP_NS)`;
  return `CASE WHEN ${isFine(moment)} AND isfinite(${fine}) THEN make_timestamp(epoch_us(${fine}))
    ELSE CAST(${moment} AS TIMESTAMP) END`;
}

/**
 * An expression whose moments are truncated if one is a TIMESTAMP_NS. DuckDB removes the other branch when it plans.
 * Overloads can't do this: they would take a DATE too, and be ambiguous for a parameter.
 */
function truncating(expression: (...moments: string[]) => string, ...moments: string[]): string {
  const plain = expression(...moments);
  return `CASE WHEN ${moments.map(isFine).join(' OR ')}
    THEN cast_to_type(${expression(...moments.map(truncated))}, ${plain}) ELSE ${plain} END`;
}

function hiding(name: string, parts: readonly string[], ...moments: string[]): ScalarFunction {
  const body = truncating((...passed) => `system.main.${name}(${[...parts, ...passed].join(', ')})`, ...moments);
  return { name, overloads: [`(${[...parts, ...moments].join(', ')}) AS ${body}`] };
}

const ofOneMoment =
  `century day dayname dayofmonth dayofweek dayofyear decade epoch_ms era isodow isoyear julian last_day
  millennium month monthname quarter week weekday weekofyear year yearweek`.split(/\s+/);

/** The name that casts of such a column to DATE get: see `times/date-casts.ts`. */
export const dateOfNanoseconds = 'ymd';

export const nanosecondFunctions: readonly ScalarFunction[] = [
  {
    name: dateOfNanoseconds,
    overloads: [`(moment) AS ${truncating((moment) => `CAST(${moment} AS DATE)`, 'moment')}`],
  },
  ...ofOneMoment.map((name) => hiding(name, [], 'moment')),
  ...['date_trunc', 'datetrunc'].map((name) => hiding(name, ['part'], 'moment')),
  ...['date_diff', 'datediff', 'date_sub', 'datesub'].map((name) => hiding(name, ['part'], 'earlier', 'later')),
  ...bucketFunctions((expression) => truncating(expression, 'moment')),
];
