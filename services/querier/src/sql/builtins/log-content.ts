// SQL for what a row of `logs` means, whichever library has written it.
import { quoteLiteral } from '@signaldb/duckdb';

/**
 * OpenTelemetry's severities in the order of their numbers, each with its names in common libraries.
 * https://opentelemetry.io/docs/specs/otel/logs/data-model/#field-severitynumber
 */
const severityNames: Readonly<Record<string, readonly string[]>> = {
  trace: ['trc', 'finest', 'verbose', 'vrb', 'silly'],
  debug: ['dbg', 'dbug', 'fine', 'finer', 'config'],
  info: ['inf', 'information', 'informational', 'notice'],
  warn: ['wrn', 'warning'],
  error: ['err', 'eror', 'fail', 'severe'],
  fatal: ['ftl', 'crit', 'critical', 'alert', 'emerg', 'emergency', 'panic', 'dpanic'],
};

const list = (texts: readonly string[]): string => texts.map(quoteLiteral).join(', ');

/** Short names such as `ERROR2` end with a digit. */
const severityWord = `rtrim(lower(trim(severity_text)), '1234')`;
const byWord = Object.entries(severityNames).map(
  ([severity, others]) => `WHEN ${severityWord} IN (${list([severity, ...others])}) THEN '${severity}'`,
);

/**
 * The severity by its number or, if there is none, by its text. Comparisons with it ignore case.
 * The acceptor gives the text `critical` the number 18, which alone would mean an error.
 */
export const severity = `(CASE
  WHEN severity_number = 18 AND ${severityWord} IN ('critical', 'crit') THEN 'fatal'
  WHEN severity_number BETWEEN 1 AND 24 THEN [${list(Object.keys(severityNames))}][(severity_number + 3) // 4]
  ${byWord.join(' ')} ELSE severity_text END) COLLATE NOCASE`;

/** A key or a plain value in OTLP's JSON. A match takes a whole text, so nothing within a text is taken for a field. */
const field = String.raw`"(key|stringValue|intValue|doubleValue|boolValue|bytesValue)":("(?:[^"\\]|\\.)*"|[^,}]+)`;
const fieldValue = `(substr(field, strpos(field, ':') + 1) ->> '$')`;
const fieldText = `CASE WHEN starts_with(field, '"bytesValue"') THEN try(decode(from_base64(${fieldValue}))) ELSE ${fieldValue} END`;

/** The text of a body. For a structured body, these are its keys and values, one a line. */
export const content = `coalesce(body,
  array_to_string(list_transform(regexp_extract_all(body_value, ${quoteLiteral(field)}), lambda field: ${fieldText}), chr(10)))`;
