// Checks responses of the Tempo API against SQL. DuckDB reads the same rows, and shares no code with the TraceQL engine.
import { differences, type Summary, searchLimit } from './answers.ts';

/** Runs a statement, and returns the body of the response. */
export type AskSql = (statement: string) => Promise<string>;

/** Unix times and a step, in seconds. */
export interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

/** Returns what is wrong with a response. */
export type Check = (body: string, ask: AskSql, range: Range) => Promise<readonly string[]>;

/** The statement's columns are `name` and `amount`. */
async function summaryOf(ask: AskSql, statement: string): Promise<Summary> {
  const rows: { name: string; amount: number }[] = JSON.parse(await ask(statement)).rows;
  return Object.fromEntries(rows.map(({ name, amount }) => [name, Number(amount)]));
}

const ns = (seconds: number): string => `${seconds}000000000`;
const inRange = ({ start, end }: Range): string => `start_time BETWEEN ${ns(start)} AND ${ns(end)}`;
/** The samples of a range whose ends are multiples of its step begin with the step before it. */
const inSteps = ({ start, end, step }: Range): string =>
  `start_time > ${ns(start - step)} AND start_time <= ${ns(end)}`;
const ones = (names: readonly string[]): Summary => Object.fromEntries(names.map((name) => [name, 1]));
/** An empty result would prove nothing. */
const compared = (expected: Summary, actual: Summary, tolerance = 1e-9): readonly string[] =>
  Object.keys(expected).length === 0 ? ['SQL finds nothing'] : differences(expected, actual, tolerance);

/** A series in a response of the Tempo API. */
export interface Series {
  readonly labels: readonly { readonly key: string; readonly value: Record<string, unknown> }[];
  readonly samples?: readonly { readonly timestampMs: string; readonly value?: number }[];
}

const seriesOf = (body: string): Series[] => JSON.parse(body).series ?? [];
const labelsOf = ({ labels }: Series): string[] =>
  labels.filter(({ key }) => key !== '__name__').map(({ value }) => String(Object.values(value)[0]));

interface SeriesSql {
  readonly where?: string;
  /** An expression for each label. */
  readonly by?: readonly string[];
  /** An aggregate, in which `step` is the length of a step in seconds. Default: the rate. */
  readonly value?: string;
  readonly tolerance?: number;
}

/** Compares every sample. */
export const samplesAre =
  ({ where = 'true', by = [], value = 'count(*) / step', tolerance }: SeriesSql): Check =>
  async (body, ask, range) => {
    const labels = by.length === 0 ? "''" : `concat_ws(' ', ${by.map((one) => `coalesce((${one})::VARCHAR, 'nil')`)})`;
    const time = `(start_time + ${ns(range.step)} - 1) // ${ns(range.step)} * ${1000 * range.step}`;
    const samples = `SELECT ${labels} AS labels, ${time} AS time, ${value.replace('step', `${range.step}`)} AS amount
      FROM traces WHERE ${inSteps(range)} AND (${where}) GROUP BY 1, 2`;
    const statement = `SELECT labels || ' at ' || time AS name, amount FROM (${samples})`;
    const actual = seriesOf(body).flatMap((one) =>
      (one.samples ?? []).map(({ timestampMs, value = 0 }) => [`${labelsOf(one).join(' ')} at ${timestampMs}`, value]),
    );
    return compared(await summaryOf(ask, statement), Object.fromEntries(actual), tolerance);
  };

/** Quantiles of many values may be 0.8 % too small. */
export const quantileIs = (q: number, { by = [], ...others }: SeriesSql): Check =>
  samplesAre({ ...others, by: [...by, `'${q}'`], value: `quantile_disc(duration_ns, ${q}) / 1e9`, tolerance: 0.008 });

/** The router returns the first 10,000 values. */
export const valuesAre =
  (column: string): Check =>
  async (body, ask, range) => {
    const statement = `SELECT DISTINCT name, 1 AS amount FROM (SELECT ${column}::VARCHAR AS name FROM traces
      WHERE ${inRange(range)}) WHERE name IS NOT NULL ORDER BY name LIMIT 10000`;
    const values: { value: string }[] = JSON.parse(body).tagValues ?? [];
    return compared(await summaryOf(ask, statement), ones(values.map(({ value }) => value)));
  };

/** Checks that as many traces as possible are returned, and that all match. `ids` selects `trace_id` from `spans`. */
export const tracesAre =
  (ids: string): Check =>
  async (body, ask, range) => {
    const found = (JSON.parse(body).traces ?? []).map(({ traceID }: { traceID: string }) => traceID.padStart(32, '0'));
    // Spans that start before the range may still be running in it.
    const statement = `WITH spans AS NOT MATERIALIZED (FROM traces
        WHERE start_time <= ${ns(range.end)} AND start_time + duration_ns >= ${ns(range.start)}),
      ids AS (SELECT DISTINCT trace_id FROM (${ids}))
      SELECT 'traces' AS name, least(count(*), ${searchLimit}) AS amount FROM ids UNION ALL
      SELECT 'matching traces', count(*) FROM ids WHERE trace_id IN ('${found.join("', '")}')`;
    return differences(await summaryOf(ask, statement), { traces: found.length, 'matching traces': found.length }, 0);
  };
