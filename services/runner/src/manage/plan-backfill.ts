// Checks a request for a backfill. It is rejected if it could lose rows of the tables, or count some twice.
import { quoteIdentifier } from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';
import { loadTable } from '@signaldb/iceberg';
import { type PipelineSpec, type StepSpec, stepsBelow, type TimeRange } from '@signaldb/pipeline';
import { callAction, type PipelineRecord, producerProperty } from '@signaldb/protocol';
import { retentionAction } from '@signaldb/protocol/admin-actions';
import { parseLimits, retentionProperty, signalTableOf, timeColumnOf } from '@signaldb/tables';
import type { RunnerHost } from '../host.ts';
import { type TableSourceConfig, tableOfSource } from '../steps/table-source.ts';
import { Queries } from '../tables/query.ts';
import { inRangeSql, rangeText, timeSql } from '../tables/time-range.ts';
import { type Backfill, inWholeWindows } from './backfill.ts';
import { newPipelineId, specOf } from './changes.ts';
import { progressOf } from './managed-pipeline.ts';

/** A source's table, and the time column by which its rows are selected. */
interface SourceRows {
  readonly id: string;
  readonly table: string;
  /** The SQL after FROM. */
  readonly from: string;
  readonly column: string;
  readonly type: string;
  /** The age at which its first rows expire. */
  readonly ageMsMax: number;
}

function reject(reason: string): never {
  throw new GrpcError(Status.FAILED_PRECONDITION, `the pipeline can't be backfilled: ${reason}`);
}

const isStore = ({ role, type }: StepSpec): boolean => type === 'rollup' || (role === 'sink' && type === 'table');
const storeOf = ({ config }: StepSpec) => config as { readonly table: string; readonly time?: string };

/** @throws GrpcError FAILED_PRECONDITION with the cause and the remedy */
export async function planBackfill(
  host: RunnerHost,
  record: PipelineRecord,
  wanted: TimeRange,
  signal: AbortSignal,
): Promise<Backfill> {
  const { tenant, name, state } = record;
  if (wanted.fromMs >= wanted.toMs) throw new GrpcError(Status.INVALID_ARGUMENT, '"from" must be earlier than "to"');
  const spec = specOf(record);
  if (!spec || state !== 'running') reject(`it is ${state}. Resume it first`);
  if (progressOf(record)?.deadLetters)
    reject(
      `a later replay of its dead letters would count rows twice. Run "signaldb pipelines replay ${name}" first, after you have deleted the letters that can't be corrected`,
    );
  await checkStores(host, tenant, spec);
  const queries = new Queries(host, { tenant, signal });
  const sources: SourceRows[] = [];
  for (const step of spec.steps)
    if (step.role === 'source') sources.push(await sourceOf(host, queries, tenant, spec, step));
  const align = async (range: TimeRange): Promise<TimeRange> =>
    (await inWholeWindows(queries, spec, range)) ??
    reject('the windows of its rollups never begin together. Put them into separate pipelines');

  const whole = await align(wanted);
  const rows = { count: 0, firstMs: Infinity, lastMs: -Infinity };
  let hasEarlier = false;
  for (const { from, column, type } of sources) {
    const time = quoteIdentifier(column);
    const cast = type.endsWith('_NS') ? '::TIMESTAMP_NS' : '';
    const ms = (value: string): string =>
      type === 'BIGINT' ? `${value} // 1000000` : `epoch_us(${value}${cast}) // 1000`;
    const sql = `SELECT count(*), ${ms(`min(${time})`)} AS first, ${ms(`max(${time})`)} AS last FROM ${from} WHERE ${inRangeSql(column, type, whole)}`;
    const [count = 0, firstMs = 0, lastMs = 0] = (await queries.all({ sql })).batches[0]!.get(0)!.toArray().map(Number);
    if (count > 0)
      Object.assign(rows, {
        count: rows.count + count,
        firstMs: Math.min(rows.firstMs, firstMs),
        lastMs: Math.max(rows.lastMs, lastMs),
      });
    hasEarlier ||= !(await queries.isEmpty(`SELECT 1 FROM ${from} WHERE ${time} < ${timeSql(type, whole.fromMs)}`));
  }
  // The derived rows from before the sources' first row are all that is left of that time.
  if (rows.count === 0 && !hasEarlier)
    reject(`its sources have no rows from ${rangeText(whole)}, or before. Choose a later time`);
  const firstDayMs = Math.floor(rows.firstMs / 86_400_000) * 86_400_000;
  const range = hasEarlier || firstDayMs <= whole.fromMs ? whole : await align({ ...whole, fromMs: firstDayMs });
  for (const { table, ageMsMax } of sources) {
    const keptMs = host.access.clusterKey.now() - ageMsMax;
    if (range.fromMs < keptMs)
      reject(
        `rows of ${table} before ${new Date(keptMs).toISOString()} may have expired, and the backfill would replace ${rangeText(range)}. Begin later`,
      );
  }
  return {
    ...range,
    id: newPipelineId(),
    columns: Object.fromEntries(sources.map(({ id, column }) => [id, column])),
    rows: rows.count > 0 ? rows : { count: 0, firstMs: range.fromMs, lastMs: range.fromMs },
  };
}

/** All rows of a time are replaced, so each table needs a time, and must have no other step's rows. */
async function checkStores({ catalog }: RunnerHost, tenant: string, spec: PipelineSpec): Promise<void> {
  const stores = spec.steps.filter(isStore);
  if (stores.length === 0) reject('it writes to no table');
  for (const step of stores) {
    const { table, time } = storeOf(step);
    if (signalTableOf(table)) reject(`the step "${step.id}" writes metrics, which can't be replaced`);
    if (time === undefined) reject(`the step "${step.id}" has no time. Name a timestamp column in its config.time`);
    const { properties = {} } = (await loadTable(catalog, tenant, table)) ?? {};
    const isOther = (key: string): boolean =>
      key.startsWith(producerProperty('')) && !key.startsWith(producerProperty(`${spec.name}.`));
    if (
      Object.keys(properties).some(isOther) ||
      stores.some((other) => other !== step && storeOf(other).table === table)
    )
      reject(
        `the table ${table} has rows of another step or pipeline, which would be lost. Give the step "${step.id}" a table of its own`,
      );
  }
}

async function sourceOf(
  host: RunnerHost,
  queries: Queries,
  tenant: string,
  spec: PipelineSpec,
  { id, type: stepType, config }: StepSpec,
): Promise<SourceRows> {
  if (stepType !== 'table') reject(`the source "${id}" isn't a table, so its rows can't be selected by time`);
  const { table: name, time } = config as TableSourceConfig;
  const table = tableOfSource(name, await host.controlPlane.tableLocations(tenant));
  const metadata = await loadTable(host.catalog, tenant, table);
  const from = quoteIdentifier(name);
  const types = await queries.columns(from);
  const signal = signalTableOf(table);
  const derived = stepsBelow(spec, id)
    .filter(isStore)
    .map((step) => storeOf(step).time);
  const own = signal?.timeColumn ?? (metadata && timeColumnOf(metadata, false)?.name);
  const isTime = (column: string | undefined): boolean =>
    /^(BIGINT|DATE|TIMESTAMP[\w ]*)$/.test(types.get(column ?? '') ?? '');
  const column = (time === undefined ? [...derived, own] : [time]).find(isTime);
  if (column === undefined)
    reject(`the time of the rows of ${name} isn't known. Name a timestamp column in config.time of the source "${id}"`);
  const retention = metadata?.properties[retentionProperty];
  const ageMsMax = signal ? await signalAgeMsMax(host, tenant, table) : retention && parseLimits(retention).ageMsMax;
  return { id, table, from, column, type: types.get(column)!, ageMsMax: ageMsMax || Infinity };
}

async function signalAgeMsMax({ membership, clients }: RunnerHost, tenant: string, table: string): Promise<number> {
  const writer = membership.pick('writer', tenant);
  if (!writer) throw new GrpcError(Status.UNAVAILABLE, 'no writer is registered');
  const all = await callAction(clients.get(writer.location), retentionAction, { tenant });
  const ages = all
    .filter((one) => table.startsWith(one.table))
    .flatMap(({ ageMsMax, defaultAgeMsMax, conditions = [] }) => [
      ageMsMax,
      defaultAgeMsMax,
      ...conditions.map((one) => one.ageMsMax),
    ]);
  return Math.min(...ages.map((ms) => ms ?? Infinity));
}
