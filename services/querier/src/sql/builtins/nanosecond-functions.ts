// Most of DuckDB's date functions take a TIMESTAMP_NS as a TIMESTAMP, and that cast rounds: 23:59:59.999999999 would be
// in the next day. In a session that may have such values, macros hide these functions and truncate first.
import { bucketFunctions, dateOfNanoseconds, type ScalarFunction } from './scalar-functions.ts';

/** Whether a type or a query has such values, as from a cast or `make_timestamp_ns`. */
export const namesNanoseconds = (sql: string): boolean => /timestamp_ns/i.test(sql);

const isFine = (moment: string): string => `typeof(${moment}) = 'TIMESTAMP_NS'`;

/** `epoch_us` is NULL for infinity. */
const truncated = (moment: string): string =>
  `coalesce(make_timestamp(epoch_us(CAST(${moment} AS TIMESTAMP_NS))), CAST(${moment} AS TIMESTAMP))`;

/** The other moment may be beyond the range of TIMESTAMP_NS. */
const truncatedIfFine = (moment: string): string =>
  `CASE WHEN ${isFine(moment)} THEN ${truncated(moment)} ELSE CAST(${moment} AS TIMESTAMP) END`;

/**
 * An expression whose moments are truncated if one is a TIMESTAMP_NS. DuckDB removes the other branch when it plans.
 * Overloads can't do this: they would take a DATE too, and be ambiguous for a parameter.
 */
function truncating(expression: (...moments: string[]) => string, ...moments: string[]): string {
  const [plain, fine] = [
    expression(...moments),
    expression(...moments.map(moments.length > 1 ? truncatedIfFine : truncated)),
  ];
  return `CASE WHEN ${moments.map(isFine).join(' OR ')} THEN cast_to_type(${fine}, ${plain}) ELSE ${plain} END`;
}

function hiding(name: string, parts: readonly string[], ...moments: string[]): ScalarFunction {
  const body = truncating((...passed) => `system.main.${name}(${[...parts, ...passed].join(', ')})`, ...moments);
  return { name, overloads: [`(${[...parts, ...moments].join(', ')}) AS ${body}`] };
}

const ofOneMoment =
  `century day dayname dayofmonth dayofweek dayofyear decade epoch_ms era isodow isoyear julian last_day
  millennium month monthname quarter week weekday weekofyear year yearweek`.split(/\s+/);

export const nanosecondFunctions: readonly ScalarFunction[] = [
  {
    name: dateOfNanoseconds,
    overloads: [`(moment) AS ${truncating((moment) => `CAST(${moment} AS DATE)`, 'moment')}`],
  },
  ...ofOneMoment.map((name) => hiding(name, [], 'moment')),
  ...['date_trunc', 'datetrunc'].map((name) => hiding(name, ['part'], 'moment')),
  ...['date_diff', 'datediff', 'date_sub', 'datesub'].map((name) => hiding(name, ['part'], 'earlier', 'later')),
  // The moment keeps its type, because that decides what a third argument means.
  ...bucketFunctions(truncating((moment) => moment, 'moment')),
];
