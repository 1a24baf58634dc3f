import { DuckDbError } from '@signaldb/duckdb';
import { foldedName, withoutComments } from '@signaldb/duckdb/syntax';
import type { Policy } from '@signaldb/query-kit/policy';
import type { Sandbox } from '@signaldb/sql-sandbox';
import type { QuerierConfig } from '../config.ts';
import { isClockFunction } from './builtins/clock.ts';
import { timestampAgo } from './builtins/scalar-functions.ts';
import { invalidAt, invalidAtByte } from './errors/sql-errors.ts';
import type { TableList } from './metadata/table-list.ts';
import { countsRangeOfTime } from './scan/counted-rows.ts';
import type { Announcement } from './schemas/announcement.ts';
import { checkFilterable } from './selectors/permitted-rows.ts';
import { checkStatement } from './statement/check-statement.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { withoutDefaultSchema } from './statement/default-schema.ts';
import type { StatementTables } from './statement-tables.ts';
import { agoEdits, type FirstValid } from './times/ago-calls.ts';
import { dateCastEdits } from './times/date-casts.ts';
import { offsetEdits } from './times/offset-times.ts';
import type { StoredViews } from './views/stored-views.ts';
import { parseWrite, type WriteStatement } from './write/write-statement.ts';

export interface StatementReaderOptions {
  readonly config: QuerierConfig;
  readonly tables: TableList;
  readonly policy?: Policy | undefined;
  readonly views: StoredViews;
  readonly sessions: Pick<StatementTables, 'described' | 'describedSql'>;
}

export interface QueryPlace extends Pick<CheckedStatement, 'ruleTimeMs' | 'rowsUntilMs' | 'nanosecondInputs'> {
  /** The view that the statement is the query of. It can't read itself. */
  readonly view?: string | undefined;
  /** Its views have the queries that they had then. */
  readonly announcement?: Announcement | undefined;
  /** Tables that the session has for this statement alone. They hide the tenant's tables of the same names. */
  readonly inputs?: readonly string[] | undefined;
}

/** @throws GrpcError if a call such as `system.main.now()` would read the real clock */
function checkClockCalls({ sql, references }: CheckedStatement): void {
  for (const { name, offset, node } of references.functions) {
    const isQualified = [node.catalog, node.schema].some((part) => String(part).toLowerCase() === 'system');
    if (isQualified && isClockFunction(name))
      throw invalidAtByte(sql, offset, `write ${name} without "system", so that it uses the time of the rule`);
  }
}

/** Reads the SQL text of users. Its errors name the place in the text. */
export class StatementReader {
  readonly #options: StatementReaderOptions;

  constructor(options: StatementReaderOptions) {
    this.#options = options;
  }

  /** Returns undefined for a statement that writes nothing. */
  readWrite(tenant: string, sql: string): WriteStatement | undefined {
    this.#checkText(sql);
    return parseWrite(withoutDefaultSchema(withoutComments(sql), tenant));
  }

  /**
   * Checks that a statement only reads the tenant's tables. `sandbox` parses it.
   */
  async readQuery(
    sandbox: Sandbox,
    tenant: string,
    sql: string,
    { view, announcement, inputs = [], ruleTimeMs, rowsUntilMs, nanosecondInputs }: QueryPlace = {},
  ): Promise<CheckedStatement> {
    this.#checkText(sql);
    const { tables, views, config, sessions } = this.#options;
    const isOwn = (name: string) => !inputs.includes(foldedName(name));
    const checked = await checkStatement(withoutDefaultSchema(sql, tenant), {
      tenant,
      tablesMax: config.sqlTablesMax,
      tables: async () => [...inputs, ...(await tables.names(tenant)).filter(isOwn)],
      viewNames: () => views.names(tenant),
      viewQuery: async (name) => {
        const view =
          announcement?.views.find((announced) => announced.name === name) ?? (await views.load(tenant, name));
        this.#checkText(view.sql);
        return withoutDefaultSchema(view.sql, tenant);
      },
      editsOf: async (query) => {
        if (ruleTimeMs !== undefined) checkClockCalls(query);
        const firstValid: FirstValid = (texts) => this.#firstValid(sandbox, tenant, { ...query, ruleTimeMs }, texts);
        const own = { ...query, tables: query.tables.filter(isOwn), nanosecondInputs };
        const casts = await dateCastEdits(own, async () => (await sessions.described(tenant, own)).views);
        return [...offsetEdits(query), ...casts, ...(await agoEdits(query, firstValid))];
      },
      parse: (text) => sandbox.parse(text),
      ...(view !== undefined && { within: [view] }),
    });
    if (this.#options.policy) checkFilterable(checked);
    // Rounded up, so that it lies after all acknowledged rows.
    const clock = countsRangeOfTime(checked) && { nowMs: Date.now() + 1 };
    return { ...checked, ...clock, tables: checked.tables.filter(isOwn), ruleTimeMs, rowsUntilMs, nanosecondInputs };
  }

  /** The first of several texts for a query that DuckDB can plan. */
  async #firstValid(
    sandbox: Sandbox,
    tenant: string,
    query: CheckedStatement,
    texts: readonly string[],
  ): Promise<number | undefined> {
    const setup = await this.#options.sessions.describedSql(tenant, {
      ...query,
      functions: [...query.functions, timestampAgo],
    });
    for (const [i, text] of texts.entries()) {
      try {
        await sandbox.describe(setup, [text]);
        return i;
      } catch (error) {
        if (!(error instanceof DuckDbError)) throw error;
      }
    }
    return undefined;
  }

  #checkText(sql: string): void {
    const { sqlTextBytesMax } = this.#options.config;
    if (Buffer.byteLength(sql) > sqlTextBytesMax) {
      const end = Buffer.from(sql).subarray(0, sqlTextBytesMax).toString().length;
      const message = `the SQL text is longer than ${sqlTextBytesMax} bytes (setting querier.sqlTextBytesMax)`;
      throw invalidAt(sql, end, message);
    }
    // For DuckDB's C interface, a text ends at its first NUL. Whatever follows would not be checked.
    const nul = sql.indexOf('\0');
    if (nul >= 0) throw invalidAt(sql, nul, 'a statement can’t contain the character NUL');
  }
}
