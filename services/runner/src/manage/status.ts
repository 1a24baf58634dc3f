import { loadTable } from '@signaldb/iceberg';
import { deliveryOf, type PipelineSpec } from '@signaldb/pipeline';
import type { PipelineRecord, PipelineStatus } from '@signaldb/protocol';
import type { RunnerHost } from '../host.ts';
import { deadLetterTableOf } from '../steps/dead-letters.ts';
import { stepTypes } from '../steps/step-types.ts';
import { lagOf, type TablePosition } from '../tables/positions.ts';
import { backfillStatus } from './backfill.ts';
import { specOf } from './changes.ts';
import { progressOf } from './managed-pipeline.ts';
import type { Supervisor } from './supervisor.ts';

/** The state of a pipeline with its graph, and with live figures if this runner runs it. */
export async function statusOf(
  host: RunnerHost,
  supervisor: Supervisor,
  record: PipelineRecord,
): Promise<PipelineStatus> {
  const key = `${record.tenant}/${record.name}`;
  const managed = supervisor.pipelines.get(key) ?? supervisor.ended.get(key);
  const isLive = supervisor.isOwn(record);
  const monitors = managed?.runId === record.runId ? managed.monitors : undefined;
  const spec = specOf(record);
  const saved = progressOf(record);
  const isCurrent = managed?.runId === record.runId && record.state === 'running';
  const error = isCurrent ? managed.error : undefined;
  // After a change, the steps that still run are the former ones.
  const isStarted = isCurrent && managed.state.isStarted && managed.epoch >= record.epoch;
  const liveState = error !== undefined ? 'retrying' : isStarted ? 'running' : 'starting';
  const progress = (isCurrent && managed.state.done) || saved;
  const lag = isStarted ? managed.state.lagSeconds() : isLive && spec ? await storedLag(host, record, spec) : undefined;
  return {
    name: record.name,
    description: spec?.description ?? '',
    state: record.state === 'running' ? liveState : record.state,
    error: error ?? record.error,
    runId: record.runId,
    round: progress?.round ?? 0,
    lagSeconds: lag ?? null,
    deadLetters: progress?.deadLetters ?? 0,
    deadLetterTable: spec ? deadLetterTableOf(spec) : '',
    // A recorded round may not be in its tables yet.
    backfill: backfillStatus(record, (progress === saved && saved?.sinks.length ? saved.from : progress?.to) ?? {}),
    isLive,
    countedSinceMs: monitors && managed?.countedSinceMs,
    steps: (spec?.steps ?? []).map((step) => {
      const { id, role, type, inputs } = step;
      const { rowsIn = 0, rowsOut = 0, rowsRejected = 0, meter } = monitors?.get(id) ?? {};
      const rowsPerSecond = (isCurrent && meter?.rowsPerSecond) || 0;
      const delivery = deliveryOf(step, spec!, stepTypes);
      const { table: named } = step.config as { table?: unknown };
      const table = typeof named === 'string' ? named : undefined;
      return { id, role, type, inputs, delivery, table, rowsIn, rowsOut, rowsRejected, rowsPerSecond };
    }),
  };
}

/** The lag of a pipeline that doesn't run, by the positions in its checkpoint. */
async function storedLag(
  { catalog, access }: RunnerHost,
  record: PipelineRecord,
  { steps }: PipelineSpec,
): Promise<number | undefined> {
  const lags: number[] = [];
  for (const { id } of steps) {
    const text = progressOf(record)?.to[`${id}/table`];
    if (text === undefined) continue;
    const position: TablePosition = JSON.parse(text);
    const metadata = await loadTable(catalog, record.tenant, position.table).catch(() => undefined);
    lags.push(lagOf(position, metadata, access.clusterKey.now()));
  }
  return lags.length > 0 ? Math.max(...lags) : undefined;
}
