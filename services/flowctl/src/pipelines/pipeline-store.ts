import type { ServiceImplementation } from '@signaldb/grpc';
import type { PipelineStore, pipelineStoreMethods } from '@signaldb/protocol';
import { type Machine, proposeOrThrow } from '../state/machine.ts';

/** The pipelines in the state. The control plane only keeps them: runners read their files and run them. */
export function createPipelineStore(machine: Machine, now: () => number): PipelineStore {
  return {
    async list(tenant) {
      const { pipelines } = await machine.read();
      return [...pipelines.values()].filter((pipeline) => tenant === undefined || pipeline.tenant === tenant);
    },
    change: ({ tenant, name, epoch, change }) =>
      proposeOrThrow<number>(machine, { type: 'change-pipeline', tenant, name, epoch, change, atMs: now() }),
    async runs(tenant) {
      const own = [...(await machine.read()).runs.values()].filter((run) => run.tenant === tenant);
      return own.reverse().map(({ runId, pipelineName, status, startedAtMs, endedAtMs, error }) => ({
        runId,
        pipelineName,
        status,
        startedAtMs,
        endedAtMs,
        error,
      }));
    },
  };
}

/** `signaldb.Pipelines` over gRPC. */
export function pipelineStoreService(store: PipelineStore): ServiceImplementation<typeof pipelineStoreMethods> {
  return {
    list: ({ tenant }) => store.list(tenant),
    change: (change) => store.change(change),
    runs: ({ tenant = '' }) => store.runs(tenant),
  };
}
