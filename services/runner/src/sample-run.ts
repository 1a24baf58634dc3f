// Runs a pipeline on sample rows, for `signaldb test`.

import { ArrowMeter } from '@signaldb/cluster';
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb/syntax';
import {
  arrowBatchType,
  jsonRows,
  newRunState,
  runPipeline,
  type SinkType,
  type SourceType,
  StepMonitor,
  type StepSpec,
} from '@signaldb/pipeline';
import type { JsonRows } from '@signaldb/protocol';
import type { RunnerHost } from './host.ts';
import { stepTypes } from './steps/step-types.ts';
import { sourceSql, type TableSourceConfig } from './steps/table-source.ts';
import { Queries } from './tables/query.ts';

type SampleRun = Pick<Parameters<typeof runPipeline>[0], 'spec' | 'tenant' | 'baseDir' | 'logger'>;
/** Rows by the ids of steps. */
type StepRows = ReadonlyMap<string, JsonRows>;

/**
 * Runs one round. Sinks write to the host's tables, but not to files or addresses.
 * @returns the rows that have left each step or entered each sink, by their ids
 */
export async function runOnSamples(host: RunnerHost, run: SampleRun, input: StepRows): Promise<StepRows> {
  const types = stepTypes.map((type) => {
    if (type.role === 'source') return sampleSource(type, input);
    if (type.role === 'processor') return type;
    const open: SinkType<unknown, RunnerHost>['open'] = async (step, context) =>
      type.needs?.(step).length ? { write: async () => {} } : type.open(step, context, host);
    return { ...type, open };
  });
  const seen = new Map(run.spec.steps.map(({ id }) => [id, [] as JsonRows[number][]]));
  const monitors = new Map(run.spec.steps.map(({ id }) => [id, new StepMonitor(() => new ArrowMeter())]));
  for (const [id, { taps }] of monitors) taps.add(({ rows }) => seen.get(id)!.push(...jsonRows(rows)));
  await runPipeline({
    ...{ ...run, types, host, monitors, pipelineId: 'test', epoch: 1, replayThrough: 0, saved: undefined },
    signal: new AbortController().signal,
    state: newRunState(),
    stepBytesMax: () => 8 << 20,
    save: async () => {},
  });
  return seen;
}

function sampleSource(type: SourceType<unknown, RunnerHost>, input: StepRows): SourceType<unknown, RunnerHost> {
  return {
    ...type,
    open: async (step, context, host) => ({
      poll: async (from) => (from === undefined ? 'ready' : 'ended'),
      async read(_range, emit) {
        const samples = input.get(step.id) ?? [];
        const queries = new Queries(host, context);
        const eventType = type.outputEventTypes?.(step)[0] ?? arrowBatchType;
        if (samples.length > 0)
          for await (const rows of queries.rows({ sql: await sampleSql(queries, step, samples) }))
            await emit({ eventType, rows });
        return 'done';
      },
    }),
  };
}

/** Values get the types of the source's table, if it exists and has their column. */
async function sampleSql(queries: Queries, step: StepSpec, samples: JsonRows): Promise<string> {
  const config = step.type === 'table' ? (step.config as TableSourceConfig) : undefined;
  const table = config && quoteIdentifier(config.table);
  const types = table ? await queries.columns(table).catch(() => undefined) : undefined;
  const names = [...new Set(samples.flatMap(Object.keys))];
  const values = samples.map((row) => `(${names.map((name) => literal(row[name], types?.get(name))).join(', ')})`);
  const rows = `FROM (VALUES ${values.join(', ')}) AS sample(${names.map(quoteIdentifier).join(', ')})`;
  if (!config) return rows;
  return sourceSql(config, types ? `((FROM ${table} LIMIT 0) UNION ALL BY NAME ${rows})` : `(${rows})`);
}

function literal(value: unknown, type: string | undefined): string {
  if (value === undefined || value === null) return type ? `NULL::${type}` : 'NULL';
  if (typeof value === 'object') return `${quoteLiteral(JSON.stringify(value))}::JSON::${type ?? 'VARCHAR'}`;
  const text = quoteLiteral(String(value));
  // The signals' tables have their times as nanoseconds, which nobody likes to type.
  if (type === 'BIGINT' && /^\d{4}-\d\d-\d\d/.test(String(value))) return `epoch_ns(${text}::TIMESTAMPTZ)`;
  const guesses: Record<string, string> = { boolean: 'BOOLEAN', number: Number.isInteger(value) ? 'BIGINT' : 'DOUBLE' };
  return `${text}::${type ?? guesses[typeof value] ?? 'VARCHAR'}`;
}
