// Grafana's built-in variables for ranges and steps. The query pages import this file without the rest of the package.
import { durationText } from '@signaldb/codecs/duration';

export { windowSelectors } from './variables/filters.ts';

export interface RangeMs {
  readonly fromMs: number;
  readonly toMs: number;
}

/** It applies while the time between samples is unknown. OpenTelemetry's SDKs export once a minute. */
export const assumedSampleMs = 60_000;
/** Grafana's default for the time between samples, and so the least step of PromQL. */
export const scrapeIntervalMs = 15_000;

/** Whether a range is longer than any day. Its steps are then whole hours, which the server reads from roll-ups. */
export const isLongRange = ({ fromMs, toMs }: RangeMs): boolean => toMs - fromMs > 25 * 3_600_000;

/** Roll-ups serve a window of whole hours plus one of these. */
const rolledUpTailsMs = [15, 30, 60, 120, 300, 600, 900, 1800].map((seconds) => 1000 * seconds);

type Macros = Readonly<Record<string, string | number>>;

/** The values of the variables. `sampleMs` is the time between two samples of a series. */
export function timeMacros({ fromMs, toMs }: RangeMs, stepMs: number, sampleMs: number = assumedSampleMs): Macros {
  const rangeSeconds = Math.round((toMs - fromMs) / 1000);
  const overlapMs = (stepMs % 3_600_000 === 0 && rolledUpTailsMs.find((ms) => ms >= sampleMs)) || sampleMs;
  const rateMs = Math.max(stepMs + overlapMs, 4 * sampleMs);
  return {
    ...{ __from: fromMs, __to: toMs, __range: `${rangeSeconds}s`, __range_s: rangeSeconds, __range_ms: toMs - fromMs },
    ...{ __interval: durationText(stepMs), __interval_ms: stepMs, __auto: durationText(stepMs) },
    ...{ __rate_interval: durationText(rateMs), __rate_interval_ms: rateMs },
  };
}

/** The least `$__interval` of PromQL. A shorter window would have no rate. */
export const leastWindowMs = (sampleMs = 0): number => Math.max(assumedSampleMs, 2 * sampleMs);

/** Whether a query has a window that follows the step. */
export const hasStepMacro = (query: string): boolean => /\$\{?__(rate_)?interval/.test(query);

/** Replaces these variables outside of a query's strings. All others stay. */
export const expandMacros = (query: string, macros: Macros): string =>
  query.replace(
    /"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?|#.*|\$(__\w+)|\$\{(__\w+)\}/g,
    (whole, plain, name = plain) => (Object.hasOwn(macros, name) ? String(macros[name]) : whole),
  );

/** An unclosed comment or string runs to the end. Otherwise each of its openers would search the rest of the text. */
export const sqlTokens = /'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?(?:\*\/|$)|(\$\w*\$)[\s\S]*?(?:\1|$)|\$(from|to)\b/g;

/** Replaces `$from` and `$to` outside of the quotes and comments of SQL. */
export const withEnds = (sql: string, from: string, to: string): string =>
  sql.replace(sqlTokens, (text, _tag, name) => (name ? (name === 'from' ? from : to) : text));

/** The argument of a macro of SQL. It may be a call, such as `from_ns(time)`. */
export const macroArgument = String.raw`((?:[^()]|\([^()]{0,200}\)){1,200}?)`;

const timeFilter = new RegExp(String.raw`\$__time(?:Filter|Range(From|To)?)\(${macroArgument}\)`, 'g');

/** Writes the macros that compare a column with the time range as conditions with `$__timeFrom` and `$__timeTo`. */
export const withTimeFilters = (sql: string): string =>
  sql.replace(timeFilter, (_, end: 'From' | 'To' | undefined, column: string) => {
    const conditions = { From: `${column} >= $__timeFrom`, To: `${column} <= $__timeTo` };
    return end ? conditions[end] : `(${conditions.From} AND ${conditions.To})`;
  });
