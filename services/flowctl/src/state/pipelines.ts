import type { PipelineRecord } from '@signaldb/protocol';
import { type CommandOf, done, refused, type Step } from './command.ts';
import { createRun, updateRun } from './runs.ts';
import { type FlowState, type RunStatus, withEntry, withoutEntry } from './state.ts';

const pipelinesOfTenantMax = 100;

const blank = {
  id: '',
  yaml: '',
  baseDir: '',
  isFromSettings: false,
  state: 'running',
  error: '',
  runnerId: '',
  runId: '',
  checkpoint: '',
  replayThrough: 0,
} as const;

/** Creates, changes or deletes a pipeline if it has the expected epoch. The outcome is its epoch afterwards. */
export function changePipeline(
  state: FlowState,
  { tenant, name, epoch, change, atMs }: CommandOf<'change-pipeline'>,
): Step<number> {
  const key = `${tenant}/${name}`;
  const before = state.pipelines.get(key);
  if ((before?.epoch ?? 0) !== epoch)
    return [state, refused('ABORTED', `The pipeline "${name}" was changed meanwhile. Try again.`)];
  if (!before && [...state.pipelines.values()].filter((one) => one.tenant === tenant).length >= pipelinesOfTenantMax)
    return [state, refused('FAILED_PRECONDITION', `A tenant can have ${pipelinesOfTenantMax} pipelines. Delete one.`)];
  const given = Object.entries(change ?? {}).filter(([, value]) => value !== undefined);
  if (before && given.length === 1 && change?.checkpoint !== undefined) {
    const pipelines = withEntry(state.pipelines, key, { ...before, checkpoint: change.checkpoint });
    return [{ ...state, pipelines }, done(epoch)];
  }
  // Runners watch the revision.
  let next = { ...state, nextEpoch: state.nextEpoch + 1, revision: state.revision + 1 };
  let after: PipelineRecord = {
    ...blank,
    ...before,
    ...Object.fromEntries(given),
    tenant,
    name,
    epoch: state.nextEpoch,
  };
  const isRunning = change !== null && after.state === 'running';
  const continues = before?.state === 'running' && isRunning && before.yaml === after.yaml && before.id === after.id;
  if (before?.state === 'running' && !continues) {
    const status = after.state === 'completed' || after.state === 'failed' ? after.state : 'stopped';
    next = withRunStatus(next, after, status, atMs);
  }
  if (isRunning && !continues) {
    after = { ...after, runId: `${name}-${after.epoch}` };
    // The file isn't repeated in each run: it may be large, and may have secrets.
    const run = { runId: after.runId, pipelineName: name, configYaml: '', componentIds: [], atMs };
    [next] = createRun(next, { type: 'create-run', ...run }, tenant);
  }
  if (isRunning && change.runnerId) next = withRunStatus(next, after, 'running', atMs);
  const pipelines = change === null ? withoutEntry(next.pipelines, key) : withEntry(next.pipelines, key, after);
  return [{ ...next, pipelines }, done(after.epoch)];
}

function withRunStatus(state: FlowState, { runId, error }: PipelineRecord, status: RunStatus, atMs: number): FlowState {
  return updateRun(state, { type: 'update-run', runId, status, error, metricsJson: '', atMs })[0];
}
