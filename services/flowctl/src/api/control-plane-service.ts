import type { ControlPlane } from '@signaldb/cluster';
import type { ServiceImplementation } from '@signaldb/grpc';
import { ControlPlaneService } from '@signaldb/proto/flowctl/control_plane';
import { emptyClusterState, wire } from '@signaldb/protocol';
import type { PipelineRuns } from '../pipelines/pipeline-runs.ts';
import { decodeServiceInfo } from './schema-messages.ts';
import { type SchemaServiceParts, schemaMethods, schemaService } from './schema-service.ts';

/** The methods of `flowctl.ControlPlane`. Those whose messages have schemas take them in each form. */
export const controlPlaneMethods = {
  ...ControlPlaneService,
  ...schemaMethods,
  register: { ...ControlPlaneService.register, requestDeserialize: decodeServiceInfo },
} as const;

export interface ControlPlaneServiceParts extends SchemaServiceParts {
  readonly controlPlane: ControlPlane;
  readonly runs: PipelineRuns;
  /** When this aborts, the server closes, and watches end. */
  readonly closing: AbortSignal;
  /** The cluster's key, for a service that registers. Undefined if services don't get it. */
  readonly keyToHandOut: () => Uint8Array | undefined;
}

/** `flowctl.ControlPlane` over gRPC. */
export function controlPlaneService(
  parts: ControlPlaneServiceParts,
): ServiceImplementation<typeof controlPlaneMethods> {
  const { controlPlane, runs, closing, keyToHandOut } = parts;
  return {
    async register(info) {
      const { serviceId, epoch, leaseMs } = await controlPlane.register(info);
      const key = keyToHandOut();
      const connectionInfo: Record<string, string> = key
        ? { [wire.clusterKeyInfo]: Buffer.from(key).toString('base64') }
        : {};
      return { serviceId, topicNames: [], connectionInfo, epoch: BigInt(epoch), leaseMs: BigInt(leaseMs) };
    },
    async heartbeat({ serviceId, epoch, metrics }) {
      const { timeMs } = await controlPlane.heartbeat({ serviceId, epoch: Number(epoch), metrics });
      // Only services of SignalDB know their epoch. Others get the same answer as in earlier versions.
      const connectionInfo: Record<string, string> = epoch === 0n ? {} : { [wire.timeInfo]: String(timeMs) };
      return { serviceId, topicNames: [], connectionInfo };
    },
    getServiceStatus: async ({ serviceId }) => wire.statusToWire(await controlPlane.serviceStatus(serviceId)),
    listServices: async () => ({ services: (await controlPlane.listServices()).map(wire.statusToWire) }),
    async unregister({ serviceId }) {
      await controlPlane.unregister(serviceId);
      return {};
    },
    async *watch(_request, call) {
      for await (const state of controlPlane.watch(AbortSignal.any([call.signal, closing])))
        yield wire.stateToWire(state);
    },
    async getClusterState({ knownRevision }) {
      const known = { ...emptyClusterState, revision: Number(knownRevision) };
      return wire.stateToWire(await controlPlane.currentState(known));
    },
    async listTableLocations({ tenant }) {
      return { locations: Object.fromEntries(await controlPlane.tableLocations(tenant)) };
    },
    async listSchemas() {
      const { versions, connections } = await controlPlane.listSchemas();
      return {
        versions: versions.map((each) => ({
          ...each,
          compatibleVersions: [...each.compatibleVersions],
          registeredAtMs: BigInt(Math.round(each.registeredAtMs)),
          serviceIds: [...each.serviceIds],
        })),
        connections: connections.map((each) => ({ ...each, eventTypes: [...each.eventTypes] })),
      };
    },
    async openLog({ logId, acceptorId, nextLsn }) {
      const opened = await controlPlane.openLog({ logId, acceptorId, nextLsn: Number(nextLsn) });
      return { firstLsn: BigInt(opened.firstLsn), lastLsn: BigInt(opened.lastLsn), epoch: BigInt(opened.epoch) };
    },
    async assignLog({ logId, acceptorId, writerId, renew, ...rest }) {
      const behind = wire.behindFromWire(rest);
      const { epoch } = await controlPlane.assignLog({ logId, acceptorId, writerId, renew, behind });
      return { logId, writerId, epoch: BigInt(epoch) };
    },
    async reportLog({ logId, epoch, writerHasRows, ...message }) {
      const behind = wire.behindFromWire({ ...message, inSync: message.behind === undefined });
      await controlPlane.reportLog({ logId, epoch: Number(epoch), behind, writerHasRows });
      return {};
    },
    async drainLog({ logId, epoch, onlyInSync }) {
      await controlPlane.drainLog({ logId, epoch: Number(epoch), onlyInSync });
      return {};
    },
    async giveUpLog({ logId, epoch }) {
      await controlPlane.giveUpLog({ logId, epoch: Number(epoch) });
      return {};
    },
    async copyLog({ logId, acceptorId, copiesEpoch, holders }) {
      const request = { logId, acceptorId, copiesEpoch: Number(copiesEpoch), holders };
      const { epoch } = await controlPlane.copyLog(request);
      return { holders, epoch: BigInt(epoch) };
    },
    async offerCopy({ logId, holderId, copiesEpoch, lastLsn }) {
      const numbers = { copiesEpoch: Number(copiesEpoch), lastLsn: Number(lastLsn) };
      await controlPlane.offerCopy({ logId, holderId, ...numbers });
      return {};
    },
    ...schemaService(parts),
    createPipelineRun: (request) => runs.create(request),
    updatePipelineRun: (request) => runs.update(request),
    getPipelineRun: ({ runId }) => runs.get(runId),
    listPipelineRuns: (request) => runs.list(request),
    stopPipelineRun: ({ runId }) => runs.stop(runId),
  };
}
