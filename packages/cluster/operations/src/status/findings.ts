// Alerts and advice, as pure functions of the last heartbeats. helm/signaldb/files/alerts.yaml has the same alerts for
// Prometheus.
import type { SchemaConnection } from '@signaldb/cluster';
import { damagedFilesOf, type TableSummary } from '@signaldb/iceberg';
import { describeSource, type NamedSource, selectorOfSource } from '@signaldb/protocol';
import { describeHold, holdOf, nameBeforeReplacement } from '@signaldb/tables';
import type { ComponentSummary } from './components.ts';

export type AlertName =
  | 'schema_compatibility_failures'
  | 'arrow_processing_errors'
  | 'memory_usage_threshold_exceeded'
  | 'throughput_degradation'
  | 'cardinality_limit'
  | 'flood'
  | 'rejected_rows'
  | 'auth_file_invalid'
  | 'damaged_file'
  | 'maintenance_behind';

export type AdviceName = 'small_batches' | 'slow_sink' | 'restored_table' | 'replaced_table';

/** An alert that fires, or a piece of advice. */
export interface Finding<Name extends string> {
  readonly name: Name;
  readonly component: string;
  readonly message: string;
}

/** The part of the status that alerts and advice depend on. */
export interface DataFlow {
  readonly components: readonly ComponentSummary[];
  readonly connections: readonly SchemaConnection[];
}

const memoryShareMax = 0.9;
/** Below this rate, a drop is more likely chance than a fault. */
const usualRowsPerSecondMin = 100;
const throughputShareMin = 0.5;
/** Small batches matter only if there are many. */
const smallBatch = { rowsMax: 100, perSecondMin: 2 };
const blockedShareMax = 0.5;

type Rules<Name extends string> = Readonly<Record<Name, (component: ComponentSummary) => string | false>>;

const percent = (share: number): string => `${Math.round(share * 100)} %`;

const alertRules: Rules<
  Exclude<
    AlertName,
    'cardinality_limit' | 'flood' | 'rejected_rows' | 'auth_file_invalid' | 'damaged_file' | 'maintenance_behind'
  >
> = {
  schema_compatibility_failures({ figures }) {
    const count = figures.recent_compatibility_failures ?? figures.arrow_compatibility_check_failures ?? 0;
    return count > 0 && `Schemas rejected as incompatible: ${count}. The sender's error names the columns.`;
  },
  arrow_processing_errors({ figures }) {
    const count = figures.recent_processing_errors ?? figures.arrow_schema_validation_errors ?? 0;
    return count > 0 && `Batches that could not be processed: ${count}. Its log or the sender's error says why.`;
  },
  memory_usage_threshold_exceeded({ figures: { arrow_memory_usage_bytes: used = 0, memory_limit_bytes: limit = 0 } }) {
    return limit > 0 && used > memoryShareMax * limit && `Waiting rows take ${percent(used / limit)} of their memory.`;
  },
  throughput_degradation({ role, figures }) {
    const { arrow_rows_per_second: rate = 0, usual_rows_per_second: usual = 0 } = figures;
    // A querier's rate follows the queries.
    const hasDropped = role !== 'querier' && usual >= usualRowsPerSecondMin && rate < throughputShareMin * usual;
    return (
      hasDropped && `${Math.round(rate)} rows a second, after ${Math.round(usual)} in most of the last 15 minutes.`
    );
  },
};

const slowSinkRemedies: Readonly<Record<string, string>> = {
  acceptor: 'Its writer is too slow: give the writers more CPU, or add writers.',
  writer: 'Encoding or the object store is too slow: check the store, or raise writer.encoderThreads.',
};

const adviceRules: Rules<'small_batches' | 'slow_sink'> = {
  small_batches({ role, figures }) {
    const { arrow_batch_size_avg: rows = 0, arrow_rows_per_second: rowRate = 0 } = figures;
    const rate = figures.arrow_batches_per_second ?? rowRate / rows;
    // Writers get what the acceptors got, and a querier's batches are answers.
    if (role === 'writer' || role === 'querier') return false;
    if (!(rows > 0 && rows < smallBatch.rowsMax && rate >= smallBatch.perSecondMin)) return false;
    const remedy =
      role === 'acceptor'
        ? 'Let the clients or their collector send 1,000 rows or more at once.'
        : 'Raise batch_size or batch_accumulation_timeout.';
    return `Batches are too small: ${Math.round(rate)} a second, with ${Math.round(rows)} rows on average. ${remedy}`;
  },
  slow_sink({ role, figures: { blocked_ratio: blocked = 0 } }) {
    const remedy = Object.hasOwn(slowSinkRemedies, role)
      ? slowSinkRemedies[role]
      : 'Speed up the first step after it that does not wait, or give that step larger batches.';
    return blocked > blockedShareMax && `It waits for a slow sink ${percent(blocked)} of the time. ${remedy}`;
  },
};

function findings<Name extends string>(rules: Rules<Name>, { components }: DataFlow): Finding<Name>[] {
  return (Object.keys(rules) as Name[]).flatMap((name) =>
    components.flatMap((component) => {
      const message = rules[name](component);
      return message === false ? [] : [{ name, component: component.name, message }];
    }),
  );
}

/** The alerts that fire. */
export function alertsOf(flow: DataFlow): Finding<AlertName>[] {
  const unreadable = flow.connections
    .filter(({ problem }) => problem !== '')
    .map(({ readerId, problem }) => ({
      name: 'schema_compatibility_failures' as const,
      component: readerId,
      message: problem,
    }));
  return [...unreadable, ...findings(alertRules, flow)];
}

/** The alert for a figure `cardinality.<cause>` of an acceptor, whose cause is encoded like the query of a URL. */
export function cardinalityAlert(acceptorId: string, cause: string, rows: number): Finding<AlertName> {
  const { tenant, limit, metric, label } = Object.fromEntries(new URLSearchParams(cause));
  const what = limit === 'logStreams' ? 'lines of new log streams' : 'samples of new series';
  const ofMetric = metric ? ` of the metric "${metric}"` : '';
  const message = `The limit ${limit} has rejected ${rows} ${what} of the tenant "${tenant}". The label "${label}"${ofMetric} has the most values.`;
  return { name: 'cardinality_limit', component: acceptorId, message };
}

/** The alert for a source that floods or has rejected rows, with the command that drops them. */
export function sourceAlert(source: NamedSource): Finding<AlertName> {
  const { tenant, signal, growth } = source;
  const selector = selectorOfSource(source);
  // Senders choose the names, and an operator pastes the command into a shell.
  const quoted = `'${selector?.replaceAll("'", `'\\''`)}'`;
  const remedy = selector
    ? ` To drop it: signaldb drop add --tenant ${tenant} --signal ${signal} --for 1h ${quoted}`
    : '';
  const message = `${selector ?? 'A source without a namespace'}: ${describeSource(source)}${remedy}`;
  return { name: growth > 0 ? 'flood' : 'rejected_rows', component: `${tenant}.${signal}`, message };
}

/** The alert for a service that can't load the changed authentication file. */
export const authFileAlert = (serviceId: string): Finding<AlertName> => ({
  name: 'auth_file_invalid',
  component: serviceId,
  message: 'The authentication file cannot be loaded, so removed accounts still work. The log output has the reason.',
});

/** What would make the data flow faster. */
export function adviceOf(flow: DataFlow): Finding<AdviceName>[] {
  return findings(adviceRules, flow);
}

interface ListedTable {
  readonly summary: Pick<TableSummary, 'tenant' | 'table'>;
  readonly properties?: Readonly<Record<string, string>>;
}

/** An alert for each damaged file that a query, a compaction, a backup or a verification has found in a table. */
export function tableAlerts({ summary: { tenant, table }, properties = {} }: ListedTable): Finding<AlertName>[] {
  const flags = `--tenant ${tenant} --table ${table}`;
  return damagedFilesOf(properties).map((uri) => ({
    name: 'damaged_file',
    component: `${tenant}.${table}`,
    message: `${uri} is damaged or missing. Put it back with "signaldb tables restore --repair ${flags} --backup-url URL". Without a backup, "signaldb tables verify --discard ${flags}" gives up a data file's rows.`,
  }));
}

/** What a restore has left for the operator to decide. */
export function tableAdvice(
  { summary: { tenant, table }, properties = {} }: ListedTable,
  nowMs: number,
): Finding<AdviceName>[] {
  const component = `${tenant}.${table}`;
  const message =
    'A restore has replaced it, and it takes space beyond writer.retentionBytesMax. Drop it when you no longer need its rows.';
  if (nameBeforeReplacement(table) !== table) return [{ name: 'replaced_table', component, message }];
  const hold = holdOf(properties, nowMs);
  return hold ? [{ name: 'restored_table', component, message: describeHold(table, hold.untilMs) }] : [];
}

/** An hour's compaction and roll-ups have to take less than an hour. */
const behindSecondsMax = 2 * 3600;

/** @param work a step of maintenance and its table */
export function maintenanceAlerts(writer: string, work: string, seconds: number): Finding<AlertName>[] {
  if (seconds <= behindSecondsMax) return [];
  const hours = Math.floor(seconds / 3600);
  const message = `The step ${work} has been behind for ${hours} hours. Read the writer's log, or give it more CPU time.`;
  return [{ name: 'maintenance_behind', component: writer, message }];
}
