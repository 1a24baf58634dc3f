import { randomUUID } from 'node:crypto';
import { GrpcError, Status } from '@signaldb/grpc';
import * as pb from '@signaldb/proto/flowctl/control_plane';
import { wire } from '@signaldb/protocol';
import { type Machine, proposeOrThrow } from '../state/machine.ts';
import type { RunRecord, RunStatus } from '../state/state.ts';
import { createPipelineStore } from './pipeline-store.ts';

export type PipelineRuns = ReturnType<typeof createPipelineRuns>;

const statuses: readonly RunStatus[] = ['unknown', 'starting', 'running', 'completed', 'failed', 'stopped'];
const listedDefault = 10;
const configCharsMax = 1 << 20;

/** Records the runs of pipelines, as the programs that run them report them. */
export function createPipelineRuns(machine: Machine, now: () => number) {
  const propose = async (command: Parameters<typeof proposeOrThrow>[1]) =>
    toWire(await proposeOrThrow<RunRecord>(machine, command));
  return {
    async create({ runId, pipelineName, configYaml, componentIds }: pb.CreatePipelineRunRequest) {
      if (!pipelineName) throw new GrpcError(Status.INVALID_ARGUMENT, 'pipeline_name is missing.');
      if (configYaml.length > configCharsMax)
        throw new GrpcError(Status.INVALID_ARGUMENT, `config_yaml is longer than ${configCharsMax} characters.`);
      const id = runId || randomUUID();
      return propose({ type: 'create-run', runId: id, pipelineName, configYaml, componentIds, atMs: now() });
    },
    async update({ runId, status: code, metrics, error }: pb.UpdatePipelineRunRequest) {
      const metricsJson = metrics ? JSON.stringify(pb.RunMetrics.toJSON(metrics)) : '';
      const status = statuses[code] ?? 'unknown';
      return propose({ type: 'update-run', runId, status, error, metricsJson, atMs: now() });
    },
    get(runId: string) {
      const run = machine.state.runs.get(runId);
      if (!run) throw new GrpcError(Status.NOT_FOUND, `There is no run "${runId}".`);
      return toWire(run);
    },
    list({ pipelineName, status, limit }: pb.ListPipelineRunsRequest) {
      const runs = [...machine.state.runs.values()]
        .filter(
          (run) =>
            (!pipelineName || run.pipelineName === pipelineName) && (status === 0 || run.status === statuses[status]),
        )
        .reverse();
      return { runs: runs.slice(0, limit > 0 ? limit : listedDefault).map(toWire) };
    },
    async stop(runId: string) {
      const pipeline = [...machine.state.pipelines.values()].find((one) => one.runId === runId);
      if (pipeline?.state === 'running') {
        const { tenant, name, epoch } = pipeline;
        await createPipelineStore(machine, now).change({ tenant, name, epoch, change: { state: 'paused' } });
      }
      return propose({ type: 'update-run', runId, status: 'stopped', error: '', metricsJson: '', atMs: now() });
    },
  };
}

function toWire(run: RunRecord): pb.PipelineRun {
  return {
    runId: run.runId,
    pipelineId: run.pipelineName,
    pipelineName: run.pipelineName,
    status: statuses.indexOf(run.status) as pb.RunStatus,
    startTime: wire.timestampToWire(run.startedAtMs),
    endTime: run.endedAtMs ? wire.timestampToWire(run.endedAtMs) : undefined,
    configYaml: run.configYaml,
    metrics: run.metricsJson ? pb.RunMetrics.fromJSON(JSON.parse(run.metricsJson)) : undefined,
    error: run.error,
    componentIds: [...run.componentIds],
  };
}
