// What `signaldb erase` asks the router: which rows a query finds, committed or not.
// A large table is scanned period by period, so that no query reaches its time limit.
import type { FlightSqlClient } from '@signaldb/flight-sql';
import { type EraseScope, type EraseSurvey, eraseCondition, kindOf } from '@signaldb/writer';

/** The result of a count. */
export interface Counted {
  /** The number of rows to erase. */
  readonly rows: number;
  /** Their times, if the table has a survey. */
  readonly found: EraseScope['found'];
  /** A sentence for each kind of rows that stay, because the condition can't be decided for them. */
  readonly undecided: readonly string[];
  /** A sentence for each place in which rows that don't match have the same key and value. */
  readonly similar: readonly string[];
}

const hourNs = 3_600_000_000_000n;

/** The tests that select each period, the newest first. */
function periodsOf(survey: EraseSurvey | undefined): string[][] {
  if (!survey) return [[]];
  const { borders, timeColumn } = survey;
  const test = (operator: string, border?: bigint) =>
    border === undefined ? [] : [`${timeColumn.name} ${operator} ${border}`];
  return [...borders, undefined].map((end, i) => [...test('>=', borders[i - 1]), ...test('<', end)]).reverse();
}

/** The line break ends a comment at the end of a test. */
const joined = (tests: readonly string[], operator: string) => tests.map((test) => `(${test}\n)`).join(` ${operator} `);

/** The queries of one erasure. Without a survey, the table is one period. */
export function eraseQueries(client: FlightSqlClient, table: string, where: string, survey?: EraseSurvey) {
  const from = `FROM "${table.replaceAll('"', '""')}"`;
  const time = survey?.timeColumn.name ?? '0::BIGINT';
  let periods = periodsOf(survey);
  let scans = 0;

  async function select(sql: string): Promise<bigint[][]> {
    const rows: bigint[][] = [];
    for await (const batch of await client.query(sql)) for (const row of batch) rows.push(row.toArray());
    return rows;
  }

  /** The columns are read each time, because new rows may add some. */
  async function condition(): Promise<ReturnType<typeof eraseCondition>> {
    const { fields } = await client.getSchema(`SELECT * ${from}`);
    return eraseCondition(where, new Map(fields.map(({ name, type }) => [name, kindOf(type)])));
  }

  async function exists(test: string): Promise<boolean> {
    for (const period of periodsOf(survey))
      if ((await select(`SELECT 1 ${from} WHERE ${joined([...period, test], 'AND')} LIMIT 1`)).length > 0) return true;
    return false;
  }

  return {
    /**
     * Counts all kinds of rows in one scan. The next call scans only the newest period and those that had rows, and
     * leaves out the similar rows.
     */
    async count(onPeriod?: (done: number, periods: number) => void): Promise<Counted> {
      const { erased, undecided, similar: allSimilar, required = [] } = await condition();
      const similar = scans++ === 0 ? allSimilar : [];
      const kinds = [erased, ...[...undecided, ...similar].map((kind) => kind.where)];
      // The tests are long, so each is written once. A single one stays in WHERE, where it can skip files.
      const [flags, filter] = kinds.length === 1 ? [['true'], kinds] : [kinds, []];
      const columns = flags.map((flag, i) => `(${flag}\n) AS "signaldb ${i}"`).join(', ');
      const counts = flags.map((_, i) => `count(*) FILTER ("signaldb ${i}") AS "count ${i}"`).join(', ');
      const totals = kinds.map(() => 0);
      const found: EraseScope['found'][number][] = [];
      const open = new Set(periods.slice(0, 1));
      for (const [done, period] of periods.entries()) {
        onPeriod?.(done, periods.length);
        const tests = joined(['true', ...period, ...required, ...filter], 'AND');
        const hours = await select(
          `SELECT min("signaldb time") FILTER ("signaldb 0"), max("signaldb time") FILTER ("signaldb 0"), ${counts}
          FROM (SELECT ${time} AS "signaldb time", ${columns} ${from} WHERE ${tests}) GROUP BY "signaldb time" // ${hourNs}`,
        );
        for (const [min, max, ...rows] of hours) {
          for (const [i, count] of rows.entries()) totals[i]! += Number(count);
          if (rows[0]) found.push({ min: min!, max: max! });
          if (rows.slice(0, 1 + undecided.length).some(Boolean)) open.add(period);
        }
      }
      periods = [...open];
      const sentence = (i: number, text: string) => (totals[i] ? [`${totals[i]} ${text}`] : []);
      return {
        rows: totals[0]!,
        found,
        undecided: undecided.flatMap(({ reason }, i) => sentence(1 + i, `rows of the table, because ${reason}`)),
        similar: similar.flatMap(({ place }, i) =>
          sentence(1 + undecided.length + i, `other rows have this key and value in ${place}`),
        ),
      };
    },
    /** Throws if the condition names an attribute that no row has, which is probably a typing error. */
    async checkAttributes(): Promise<void> {
      for (const attribute of (await condition()).withoutColumn) {
        if (!(await exists(attribute.where)))
          throw new Error(
            `No row of ${table} has the attribute ${attribute.name}. Check its name. Nothing was changed.`,
          );
      }
    },
  };
}
