import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb/syntax';
import { currentSchema, loadTable, retiredColumns, type TableMetadata } from '@signaldb/iceberg';
import {
  arrowBatchType,
  type BackfillSlice,
  duration,
  type Emit,
  type Position,
  type ReadRange,
  type Shortcut,
  type Source,
  type SourceType,
  type StepContext,
  type StepSpec,
  stepsBelow,
} from '@signaldb/pipeline';
import type { TablePart } from '@signaldb/protocol';
import { signalTableOf, signalViews } from '@signaldb/tables';
import type { RecordBatch, Schema } from 'apache-arrow';
import { z } from 'zod';
import type { RunnerHost } from '../host.ts';
import { isAttribute } from '../tables/follow-types.ts';
import {
  firstPosition,
  lagOf,
  nextPosition,
  partBetween,
  rewriteRules,
  type TablePosition,
} from '../tables/positions.ts';
import { holdProperty, setProperty } from '../tables/properties.ts';
import { isQueryFault, isTooLarge, OpeningQueries, Queries } from '../tables/query.ts';
import { inRangeSql } from '../tables/time-range.ts';
import { isRowWise, withInput } from './sql-syntax.ts';

const config = z.strictObject({
  table: z.string().min(1),
  from: z.enum(['now', 'beginning']).default('now'),
  columns: z.array(z.string().min(1)).default([]),
  where: z.string().min(1).optional(),
  time: z.string().min(1).optional(),
  delay: duration.default(0),
  rewrites: z.enum(rewriteRules).default('fail'),
});
export type TableSourceConfig = z.output<typeof config>;

export const tableSource: SourceType<TableSourceConfig, RunnerHost> = {
  role: 'source',
  name: 'table',
  description: 'the rows that are committed to a table, from now or from the beginning',
  config,
  canReplay: () => true,
  outputEventTypes: () => [arrowBatchType],
  async open(step, context, host) {
    const table = tableOfSource(step.config.table, await host.controlPlane.tableLocations(context.tenant));
    return new TableSource(step, table, context, host);
  },
};

/** The table whose commits a source follows. A built-in view stands for its table, unless a table has its name. */
export const tableOfSource = (name: string, tables: { has(name: string): boolean }): string =>
  tables.has(name) ? name : (signalViews.get(name) ?? name);

/** The query for a source's rows. `from` is SQL that stands for the table. */
export function sourceSql({ table, columns, where }: TableSourceConfig, from = quoteIdentifier(table)): string {
  const matches = columns.map((name) => `name ${name.includes('*') ? 'GLOB' : '='} ${quoteLiteral(name)}`);
  const list = columns.some((name) => name.includes('*'))
    ? `COLUMNS(lambda name: ${matches.join(' OR ')})`
    : columns.map(quoteIdentifier).join(', ');
  return `SELECT ${list || '*'} FROM ${from}${where ? ` WHERE\n${where}` : ''}`;
}

/** Moving a hold is a commit to the table, so it follows the position only now and then. */
const holdLag = { snapshots: 20, ms: 60_000 };

class TableSource implements Source {
  readonly #config: TableSourceConfig;
  readonly #context: StepContext;
  readonly #host: RunnerHost;
  readonly #queries: Queries;
  readonly #opening: Queries;
  readonly #id: string;
  readonly #hold: string;
  readonly #table: string;
  readonly #rollup: string | undefined;
  /** The SQL types of the columns that SQL showed at the start, including the attributes of uncommitted rows. */
  #shown: ReadonlyMap<string, string> = new Map();
  #known: { readonly location: string | undefined; readonly metadata: TableMetadata | undefined } | undefined;
  /** Where new rows begin: at the table as it was when this step was opened, however long the others take. */
  #first: TablePosition | undefined;
  #firstColumn = '';
  #isNextRowWise: boolean | undefined;
  #heldAt = Number.NEGATIVE_INFINITY;

  constructor({ id, config }: StepSpec<TableSourceConfig>, table: string, context: StepContext, host: RunnerHost) {
    this.#id = id;
    this.#table = table;
    this.#rollup = stepsBelow(context.pipeline, id).find(({ type }) => type === 'rollup')?.id;
    this.#config = config;
    this.#context = context;
    this.#host = host;
    this.#queries = new Queries(host, context);
    this.#opening = new OpeningQueries(host, context);
    this.#hold = holdProperty(context.pipeline.name, id);
  }

  async describe(): Promise<Schema> {
    const metadata = await this.#load();
    const table = this.#table;
    if (!metadata && !signalTableOf(table))
      throw new Error(`there is no table "${table}". Create it, or correct the name and its case`);
    // While uncommitted rows are unavailable, the committed ones can be read all the same.
    if (signalTableOf(table)) this.#shown = await this.#shownColumns(metadata).catch(() => this.#shown);
    const part = metadata && { table, tableUuid: metadata['table-uuid'], snapshots: [] };
    const { schema } = await this.#opening.all({ sql: `FROM (${this.#sql()}\n) LIMIT 0`, part });
    this.#firstColumn = schema.fields[0]!.name;
    return schema;
  }

  /** SQL shows a retired column only to a query that names it, and later steps see only this one's result. */
  async #shownColumns(metadata: TableMetadata | undefined): Promise<ReadonlyMap<string, string>> {
    const table = quoteIdentifier(this.#table);
    const steps = JSON.stringify(this.#context.pipeline).toLowerCase();
    const named = [...(metadata ? retiredColumns(metadata).keys() : [])].filter((name) =>
      steps.includes(JSON.stringify(name).slice(1, -1).toLowerCase()),
    );
    const retired = named.length > 0 ? `SELECT ${named.map(quoteIdentifier).join(', ')} FROM ${table}` : undefined;
    return new Map([...(await this.#opening.columns(table)), ...(retired ? await this.#opening.columns(retired) : [])]);
  }

  /** An attribute that only uncommitted rows have is null in the committed ones. */
  #sql(config = this.#config): string {
    const metadata = this.#known?.metadata;
    const committed = new Set(metadata && currentSchema(metadata).fields.map(({ name }) => name.toLowerCase()));
    const nulls = [...this.#shown]
      .filter(([name]) => metadata && isAttribute(name) && !committed.has(name.toLowerCase()))
      .map(([name, type]) => `NULL::${type} AS ${quoteIdentifier(name)}`);
    const table = quoteIdentifier(this.#config.table);
    const padded = `(FROM ${table} UNION ALL BY NAME SELECT ${nulls.join(', ')} WHERE false) AS ${table}`;
    return sourceSql(config, nulls.length > 0 ? padded : table);
  }

  async poll(from: Position | undefined): Promise<'ready' | 'idle'> {
    const position = this.#parse(from);
    const metadata = await this.#load();
    if (position?.uuid && metadata) await this.#keepSnapshots(position, metadata);
    return JSON.stringify(this.#next(position, metadata, 1)) === from ? 'idle' : 'ready';
  }

  async read(range: ReadRange, emit: Emit): Promise<Position> {
    const from = this.#parse(range.from);
    const metadata = await this.#load();
    const to = range.to === undefined ? this.#next(from, metadata, range.rowsMax) : this.#parse(range.to);
    // A start is held before it is recorded, and then chosen again, because a snapshot from before the hold may be expiring.
    if (range.to === undefined && !from?.uuid && to?.uuid && metadata)
      return JSON.stringify(this.#next(from, await this.#keepSnapshots(to, metadata), range.rowsMax));
    const part = from?.uuid && to && partBetween(from, to, this.#existing(metadata), this.#config.rewrites);
    if (part && !(range.shortcut && (await this.#readThrough(range.shortcut, part))))
      for await (const rows of this.#queries.rows({ sql: this.#sql(), part }))
        await emit({ eventType: arrowBatchType, rows });
    return range.to ?? JSON.stringify(to);
  }

  async readSlice(at: Position, slice: BackfillSlice, emit: Emit): Promise<void> {
    const position = this.#parse(at);
    if (!position?.snapshot) return;
    // If the round is read again, it needs the position's own snapshot.
    await this.#keepSnapshots({ ...position, filesDone: 0 }, this.#existing(await this.#load()));
    const { table, where } = this.#config;
    const column = slice.columns[this.#id]!;
    const type = (await this.#queries.columns(quoteIdentifier(table))).get(column);
    const inSlice = `${where ? `(${where}\n) AND ` : ''}${inRangeSql(column, type, slice)}`;
    const snapshots = [{ id: position.snapshot, afterSequence: -1 }];
    const part = { table: position.table, tableUuid: position.uuid, snapshots };
    for await (const rows of this.#queries.rows({ sql: this.#sql({ ...this.#config, where: inSlice }), part }))
      await emit({ eventType: arrowBatchType, rows });
  }

  lagSeconds(position: Position | undefined): number {
    const at = this.#parse(position);
    return at ? lagOf(at, this.#known?.metadata, this.#host.access.clusterKey.now()) : 0;
  }

  /**
   * Runs the query of the next step on the files themselves, which saves moving the rows to the runner and back. Returns
   * false if that isn't possible. If the query fails, the step has to find the rows that cause it.
   */
  async #readThrough(shortcut: Shortcut, part: TablePart): Promise<boolean> {
    const { aggregation, emit, count } = shortcut;
    const input = this.#sql();
    // An attribute's type depends on the files that are read.
    const described = aggregation && (await this.#queries.all({ sql: `FROM (${input}\n) LIMIT 0`, part })).schema;
    const query = await (described ? aggregation.sqlOf(described) : this.#rowWiseQuery(shortcut.step, part));
    if (query === undefined) return false;
    const take = aggregation?.add ?? ((rows: RecordBatch) => emit({ eventType: arrowBatchType, rows }));
    const batches = this.#queries.rowsIfComplete({ sql: withInput(query, input), part });
    try {
      let next = await batches.next().catch((error: unknown) => {
        if (!isQueryFault(error) && !isTooLarge(error)) throw error;
      });
      if (!next || (described && !next.done && !aggregation.fits(described, next.value.schema))) return false;
      for (; !next.done; next = await batches.next()) await take(next.value);
    } finally {
      await batches.return(undefined);
    }
    const counted = await this.#queries.all({ sql: withInput('SELECT count(*) FROM input', input), part });
    count(Number(counted.batches[0]!.getChildAt(0)!.get(0)));
    return true;
  }

  /** A step's query, if its result for each row depends on that row alone. */
  async #rowWiseQuery(step: StepSpec, part: TablePart): Promise<string | undefined> {
    if (step.type !== 'sql') return undefined;
    const { query } = step.config as { query: string };
    const empty = { sql: this.#sql(), part: { ...part, snapshots: [] } };
    this.#isNextRowWise ??= await isRowWise(this.#queries, query, empty, this.#firstColumn);
    return this.#isNextRowWise ? query : undefined;
  }

  /** The first round reads nothing. It only fixes where the reading begins. */
  #next(from: TablePosition | undefined, metadata: TableMetadata | undefined, rowsMax: number): TablePosition {
    if (from?.uuid) {
      const { delay, rewrites } = this.#config;
      const untilMs = delay > 0 ? this.#host.access.clusterKey.now() - delay : Number.POSITIVE_INFINITY;
      return nextPosition(from, this.#existing(metadata), { rowsMax, untilMs, rewrites, rollup: this.#rollup });
    }
    const beforeAllRows = firstPosition(this.#table, metadata, 'beginning');
    if (!from && this.#config.from === 'beginning') return beforeAllRows;
    const start = from ?? this.#first!;
    if (start.snapshot) return start;
    // The table was empty or didn't exist at the start, so all its rows are new. They are read commit by commit if no
    // snapshot has expired, and otherwise from the current snapshot.
    const isWhole = metadata?.snapshots.every((snapshot) => snapshot['sequence-number'] <= metadata.snapshots.length);
    return isWhole ? { ...start, uuid: metadata!['table-uuid'] } : beforeAllRows;
  }

  #existing(metadata: TableMetadata | undefined): TableMetadata {
    if (!metadata) throw new Error(`the table ${this.#table} was dropped or renamed`);
    return metadata;
  }

  /** A position in another table, which the step had before its file was changed, counts as none. */
  #parse(position: Position | undefined): TablePosition | undefined {
    const parsed: TablePosition | undefined = position === undefined ? undefined : JSON.parse(position);
    return parsed?.table === this.#table ? parsed : undefined;
  }

  /** The name of the metadata file shows whether the table has changed, and is much smaller. */
  async #load(): Promise<TableMetadata | undefined> {
    const { tenant } = this.#context;
    const table = this.#table;
    const location = (await this.#host.controlPlane.tableLocations(tenant)).get(table);
    if (!this.#known || this.#known.location !== location)
      this.#known = { location, metadata: await loadTable(this.#host.catalog, tenant, table) };
    this.#first ??= firstPosition(table, this.#known.metadata, 'now');
    return this.#known.metadata;
  }

  /** Returns the table as it is with the hold. */
  async #keepSnapshots({ sequence, filesDone, uuid }: TablePosition, metadata: TableMetadata): Promise<TableMetadata> {
    const first = filesDone === undefined ? sequence + 1 : sequence;
    const behind = first - Number(metadata.properties[this.#hold]);
    const mayWait = behind > 0 && behind < holdLag.snapshots && performance.now() - this.#heldAt < holdLag.ms;
    if (behind === 0 || mayWait || uuid !== metadata['table-uuid']) return metadata;
    const held = await setProperty(
      this.#host.catalog,
      { tenant: this.#context.tenant, table: this.#table, uuid },
      this.#hold,
      String(first),
    );
    this.#heldAt = performance.now();
    return held;
  }
}
