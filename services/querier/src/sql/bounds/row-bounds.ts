import { type Parameter, quoteLiteral } from '@signaldb/duckdb';
import { nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import {
  allTime,
  type BoundedRange,
  hull,
  intersection,
  nsPerMs,
  type TimeRange,
  widen,
} from '@signaldb/query-kit/time';
import type { Needs } from '@signaldb/side-files/word-index';
import type { Sandbox } from '@signaldb/sql-sandbox';
import { signalTableOf } from '@signaldb/tables';
import { rowsOfResult } from '../../duckdb/rows.ts';
import { createFunctions } from '../builtins/builtins.ts';
import { createClock } from '../builtins/clock.ts';
import { namesNanoseconds } from '../builtins/nanosecond-functions.ts';
import { type FunctionFacts, integerOf, selectOf, stabilityOf, textOf } from './constants.ts';
import type { RowCondition, RowConditions } from './row-conditions.ts';

/** The rows of a table that a statement can use. Files without such rows needn't be read. */
export interface RowBounds {
  readonly times: TimeRange;
  /** Times that certainly meet all conditions on time. Absent if that isn't known. */
  readonly certainTimes?: TimeRange | undefined;
  /** If absent, rows with any id. */
  readonly traceIds?: readonly string[];
  /** What a log record has. If absent, any records. */
  readonly needs?: Needs;
}

export const allRows: RowBounds = { times: allTime };

export interface EvaluationOptions {
  readonly facts: FunctionFacts;
  readonly sandbox: Pick<Sandbox, 'query'>;
  readonly params: readonly Parameter[];
  readonly signal: AbortSignal;
  /** The Unix time at which the statement's clock is stopped, if it is. */
  readonly nowMs?: number | undefined;
}

/** The bounds are extended by this much, because floating-point numbers are inexact and TIMESTAMP has microseconds. */
const slackNs = 2048n;
/** The statement runs a little later than its conditions are evaluated. */
const nowSlackNs = 60_000_000_000n;

/**
 * Evaluates conditions. For each table, the result has the rows that any use of the table in the statement needs.
 * Conditions that can't be evaluated don't restrict the rows.
 */
export async function rowBoundsOf(
  conditions: RowConditions,
  options: EvaluationOptions,
): Promise<ReadonlyMap<string, RowBounds>> {
  const all = [...conditions.values()].flat(2);
  if (all.length === 0) return new Map();
  const values = await evaluate(all, options);
  return new Map(
    [...conditions].map(([table, places]) => {
      const [first = allRows, ...rest] = places.map((place) => boundsOf(place, values, options));
      return [table, rest.reduce(either, first)];
    }),
  );
}

/** The bounds of tables, without the rows of signals after a Unix time. */
export function endingAt(
  bounds: ReadonlyMap<string, RowBounds>,
  tables: readonly string[],
  endMs: number,
): ReadonlyMap<string, RowBounds> {
  const until = { max: BigInt(endMs) * nsPerMs };
  const ended = new Map(bounds);
  for (const table of tables.filter((name) => signalTableOf(name) !== undefined)) {
    const { times, certainTimes, ...others } = bounds.get(table) ?? allRows;
    ended.set(table, {
      ...others,
      times: intersection(times, until),
      certainTimes: certainTimes && intersection(certainTimes, until),
    });
  }
  return ended;
}

function boundsOf(place: readonly RowCondition[], values: Values, options: EvaluationOptions): RowBounds {
  let times: TimeRange = allTime;
  let traceIds: readonly string[] | undefined;
  const needs: Needs[] = [];
  for (const condition of place) {
    if (condition.kind === 'trace') {
      const ids = condition.values.map((node) => values.get(node));
      const known = ids.filter((id) => id !== undefined).map((id) => (condition.isFolded ? folded(id) : id));
      if (known.length === ids.length && (traceIds === undefined || known.length < traceIds.length)) traceIds = known;
    } else if (condition.kind === 'words') needs.push(...wordsOf(values.get(condition.value) ?? ''));
    else times = intersection(times, timesOf(condition, values, options));
  }
  if (traceIds?.every(isTraceId)) needs.push({ type: 'or', of: traceIds.map((id) => ({ type: 'trace', id })) });
  const certainTimes = options.nowMs === undefined ? undefined : certainTimesOf(place, values);
  return {
    times,
    certainTimes,
    ...(traceIds && { traceIds }),
    ...(needs.length > 0 && { needs: { type: 'and', of: needs } }),
  };
}

/** No filter contains an invalid id. But DuckDB decides what such a value equals, so all files are needed for it. */
export const isTraceId = (id: string): boolean => /^[0-9a-f]{32}$/.test(id);

const wordsOf = (words: string): Needs[] => words.split(/[\s\p{Z}]+/u).map((text) => ({ type: 'text', text }));

function timesOf(
  { kind, value }: Extract<RowCondition, { kind: 'min' | 'max' }>,
  values: Values,
  { facts, nowMs }: EvaluationOptions,
): TimeRange {
  const ns = rangeOf(values.get(value))?.[kind];
  if (ns === undefined) return allTime;
  const isOfNow = nowMs === undefined && stabilityOf(value, facts) === 'of now';
  // If a condition ends with the current day, the end may be a day later when the statement runs.
  if (isOfNow && kind === 'max') return allTime;
  return widen({ [kind]: ns }, isOfNow ? nowSlackNs : slackNs);
}

function certainTimesOf(place: readonly RowCondition[], values: Values): TimeRange | undefined {
  let times: TimeRange = allTime;
  for (const condition of place) {
    const range = 'as' in condition && rangeOf(values.get(condition.value));
    if (!range) return undefined;
    times = intersection(times, condition.kind === 'min' ? { min: range.max + slackNs } : { max: range.min - slackNs });
  }
  return times;
}

/** The earliest and the latest time that a value may stand for. Its text has one number, or these two. */
function rangeOf(text = ''): BoundedRange | undefined {
  const [, min, max = min] = /^(-?\d+)(?: (-?\d+))?$/.exec(text) ?? [];
  return min === undefined ? undefined : { min: limited(BigInt(min)), max: limited(BigInt(max!)) };
}

const timeMax = 2n ** 63n - 1n;

/** No row has a time beyond these limits, and tickets can't contain such times. */
const limited = (ns: bigint): bigint => (ns > timeMax ? timeMax : ns < -timeMax ? -timeMax : ns);

/** The rows that are in either of them. */
function either(a: RowBounds, b: RowBounds): RowBounds {
  return {
    times: hull(a.times, b.times),
    ...(a.traceIds && b.traceIds && { traceIds: [...new Set([...a.traceIds, ...b.traceIds])] }),
    ...(a.needs && b.needs && { needs: { type: 'or', of: [a.needs, b.needs] } }),
  };
}

/** The form in which SignalDB's own functions accept ids. */
const folded = (id: string): string => id.toLowerCase().padStart(32, '0');

/** Values as text. Undefined if an expression has no known value. */
type Values = ReadonlyMap<TreeNode, string>;

async function evaluate(conditions: readonly RowCondition[], options: EvaluationOptions): Promise<Values> {
  const values = new Map<TreeNode, string>();
  const calculated: { readonly node: TreeNode; readonly wrap: (sql: string) => string }[] = [];
  for (const condition of conditions) {
    for (const node of condition.kind === 'trace' ? condition.values : [condition.value]) {
      const known = knownValue(condition, node, options.params);
      if (known !== undefined) values.set(node, String(known));
      else if (stabilityOf(node, options.facts) !== undefined) calculated.push({ node, wrap: asText(condition) });
    }
  }
  if (calculated.length === 0) return values;
  try {
    const answer = await calculate(calculated, options);
    calculated.forEach(({ node }, i) => {
      const value = answer[i];
      if (typeof value === 'string') values.set(node, value);
    });
  } catch {
    // The statement itself will report the error, with DuckDB's message and position.
    options.signal.throwIfAborted();
  }
  return values;
}

/** The value of a constant or a parameter that already has the type of its condition. DuckDB needn't be asked for it. */
function knownValue(
  condition: RowCondition,
  node: TreeNode,
  params: readonly Parameter[],
): string | bigint | undefined {
  const bound = node.class === 'PARAMETER' ? params[Number(node.identifier) - 1] : undefined;
  if (!('as' in condition)) return typeof bound === 'string' ? bound : textOf(node);
  if (condition.as !== 'ns') return undefined;
  return typeof bound === 'bigint' ? bound : integerOf(node);
}

function asText(condition: RowCondition): (sql: string) => string {
  if (!('as' in condition)) return (sql) => `CAST((${sql}) AS VARCHAR)`;
  if (condition.as === 'ns') return (sql) => `CAST(TRY_CAST((${sql}) AS HUGEINT) AS VARCHAR)`;
  // The offset of a text counts or not, depending on the types of the other operands. The bound allows for both.
  const us = (sql: string, type: string): string => `epoch_us(TRY_CAST((${sql}) AS ${type}))`;
  const ns = (sql: string, which: string): string =>
    `(${which}(${us(sql, 'TIMESTAMP')}, ${us(sql, 'TIMESTAMPTZ')})::HUGEINT * 1000)`;
  return (sql) => `${ns(sql, 'least')} || ' ' || ${ns(sql, 'greatest')}`;
}

async function calculate(
  expressions: readonly { readonly node: TreeNode; readonly wrap: (sql: string) => string }[],
  { sandbox, params, signal, nowMs }: EvaluationOptions,
): Promise<unknown[]> {
  const row = async (setup: readonly string[], sql: string, values: readonly Parameter[]) =>
    (await rowsOfResult(await sandbox.query(setup, sql, values, signal)))[0]!;
  const trees = expressions.map(({ node }, i) => `json_deserialize_sql(${quoteLiteral(selectOf(node))}) AS c${i}`);
  const texts = await row([], `SELECT ${trees.join(', ')}`, []);
  const columns = expressions.map(({ wrap }, i) => wrap(String(texts(`c${i}`)).replace(/^SELECT /, '')));
  // A statement needs a value for each of its parameters, so it has to mention all of them.
  const all = params.map((_, i) => `$${i + 1} IS NULL`);
  const functions = expressions.flatMap(({ node }) =>
    [...nodesOf(node)].flatMap(({ function_name: name }) => (name ? [name] : [])),
  );
  const select = [...columns, ...all].map((sql, i) => `${sql} AS c${i}`).join(', ');
  const setup = [...createClock(nowMs), ...createFunctions(functions, namesNanoseconds(select))];
  const found = await row(setup, `SELECT ${select}`, params);
  return expressions.map((_, i) => found(`c${i}`));
}
