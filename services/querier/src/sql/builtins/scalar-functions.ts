/** A function that exists in every session. */
export interface ScalarFunction {
  readonly name: string;
  /** Its overloads, in the form of CREATE MACRO. */
  readonly overloads: readonly string[];
  /** SignalDB's other functions that it calls. */
  readonly calls?: readonly string[];
  /** Whether its value depends on when the statement runs. */
  readonly isOfNow?: boolean;
}

const fromNs = (ns: string): string => `make_timestamp(${ns} // 1000)`;
/** Unlike a cast to TIMESTAMP, this respects the offset or zone of a text. */
const zoned = (moment: string): string => `CAST(${moment} AS TIMESTAMPTZ)`;

/** The digits of a text that a TIMESTAMPTZ can't hold. */
const textNanos = String.raw`CAST(rpad(regexp_extract(CAST(moment AS VARCHAR), '\.\d{6}(\d{1,3})', 1), 3, '0') AS BIGINT)`;

/**
 * One overload serves all types, because DuckDB can't choose among several for a parameter. It removes the other
 * branches when it plans. Times beyond the range of BIGINT become its ends, so that they work as limits.
 */
const toNs = `CASE
  WHEN typeof(moment) SIMILAR TO '.*INT|U?INTEGER|DOUBLE|DECIMAL.*' THEN CAST(moment AS BIGINT)
  WHEN typeof(moment) IN ('TIMESTAMP_NS', 'TIMESTAMPTZ_NS') AND isfinite(CAST(moment AS TIMESTAMP_NS))
    THEN epoch_ns(CAST(moment AS TIMESTAMP_NS))
  WHEN ${zoned('moment')} >= TIMESTAMPTZ '2262-04-11 23:47:16.854775+00' THEN 9223372036854775807
  WHEN ${zoned('moment')} <= TIMESTAMPTZ '1677-09-21 00:12:43.145224+00' THEN -9223372036854775807
  ELSE epoch_us(${zoned('moment')}) * 1000 + CASE WHEN typeof(moment) = 'VARCHAR' THEN ${textNanos} ELSE 0 END END`;

const bucket = (...others: string[]): string =>
  `system.main.time_bucket(CAST(width AS INTERVAL), ${others.join(', ')})`;

/** The types that only SignalDB's `time_bucket` takes, each with its conversion to a TIMESTAMP. */
const ownMoments: readonly (readonly [type: string, timestamp: string])[] = [
  ['BIGINT', fromNs('moment')],
  ['VARCHAR', `CAST(${zoned('moment')} AS TIMESTAMP)`],
];

/** A macro hides all forms of DuckDB's function, so the overloads without types pass their arguments on to it. */
const bucketOverloads = (passed: string): string[] => [
  `(width, moment) AS ${bucket(passed)}`,
  `(width, moment, origin) AS ${bucket(passed, 'origin')}`,
  ...ownMoments.flatMap(([type, timestamp]) => [
    `(width, moment ${type}) AS ${bucket(timestamp)}`,
    `(width, moment ${type}, origin) AS ${bucket(timestamp, 'origin')}`,
    `(width, moment ${type}, origin BIGINT) AS ${bucket(timestamp, fromNs('origin'))}`,
    `(width, moment ${type}, origin VARCHAR) AS ${bucket(zoned(timestamp), 'origin')}`,
  ]),
];

const utcOrigin = `CAST(${zoned('origin')} AS TIMESTAMP)`;

/** Grafana expands `$__dateBin` and `$__timeGroup` to this function of PostgreSQL and InfluxDB. */
const binOverloads = (passed: string): string[] => [
  `(width, moment, origin) AS ${bucket(passed, utcOrigin)}`,
  ...ownMoments.map(([type, timestamp]) => `(width, moment ${type}, origin) AS ${bucket(timestamp, utcOrigin)}`),
];

/** @param passed what DuckDB's function gets for a `moment` of its own types */
export const bucketFunctions = (passed: string): ScalarFunction[] => [
  { name: 'time_bucket', overloads: bucketOverloads(passed) },
  { name: 'date_bin', overloads: binOverloads(passed) },
];

/** The name that calls of `ago` get if they mean DuckDB's function: see `times/ago-calls.ts`. */
export const timestampAgo = 'ag_';
/** The name that casts of a TIMESTAMP_NS column to DATE get: see `times/date-casts.ts`. */
export const dateOfNanoseconds = 'ymd';
const beforeNow = 'now() - CAST(width AS INTERVAL)';

/** Converts the value of an attribute from OTLP's JSON to plain text. */
const plainText = `coalesce(json ->> '$.stringValue', json ->> '$.intValue', json ->> '$.doubleValue', json ->> '$.boolValue', json)`;

export const scalarFunctions: readonly ScalarFunction[] = [
  { name: 'to_ns', overloads: [`(moment) AS ${toNs}`] },
  { name: 'from_ns', overloads: [`(ns) AS ${fromNs('CAST(ns AS BIGINT)')}`] },
  { name: 'ago', overloads: [`(width) AS to_ns(${beforeNow})`], calls: ['to_ns'], isOfNow: true },
  { name: timestampAgo, overloads: [`(width) AS ${beforeNow}`], isOfNow: true },
  { name: dateOfNanoseconds, overloads: ['(moment) AS CAST(moment AS DATE)'] },
  ...bucketFunctions('moment'),
  { name: 'attribute_text', overloads: [`(json VARCHAR) AS ${plainText}`] },
  {
    name: 'attribute',
    overloads: [
      '(attributes, wanted) AS attribute_text(list_filter(attributes, lambda entry: entry.key = wanted)[1].value)',
    ],
    calls: ['attribute_text'],
  },
];
