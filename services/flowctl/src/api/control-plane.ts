import { randomUUID } from 'node:crypto';
import type { ControlPlane } from '@signaldb/cluster';
import { behindInAnyTable, type OpenedLog } from '@signaldb/protocol';
import { createDashboardLibrary } from '../dashboards/dashboard-library.ts';
import { createDashboardStore } from '../dashboards/dashboard-store.ts';
import type { Leases } from '../membership/leases.ts';
import {
  checkBehind,
  checkHolders,
  checkLogIds,
  checkServiceInfo,
  checkServiceVersion,
} from '../membership/validate.ts';
import { createPipelineStore } from '../pipelines/pipeline-store.ts';
import { createRuleStore } from '../rules/rule-store.ts';
import { inTextFormat } from '../schemas/schema-formats.ts';
import type { SchemaRegistry } from '../schemas/schema-registry.ts';
import { clusterState, watchClusterState } from '../state/cluster-state.ts';
import { type Machine, proposeOrThrow } from '../state/machine.ts';
import { createDocumentStore } from './document-store.ts';

export interface ControlPlaneParts {
  readonly machine: Machine;
  readonly leases: Leases;
  readonly schemas: SchemaRegistry;
  /** Ends all watches. */
  readonly closing: AbortSignal;
  /** Milliseconds since 1970. */
  readonly now: () => number;
}

/** The control plane's operations on its state. The gRPC services use them, and so do services in the same process. */
export function createControlPlane(parts: ControlPlaneParts): ControlPlane {
  const { machine, leases, schemas, closing, now } = parts;
  return {
    async register(info) {
      checkServiceInfo(info);
      checkServiceVersion(info, machine.state.services.values());
      const named = { ...info, serviceId: info.serviceId || `${info.role || info.type}-${randomUUID()}` };
      return schemas.registerSupported(named, (checked) => leases.register(checked));
    },
    async heartbeat(beat) {
      // This control plane may be newer than the one with which the service has registered.
      const known = machine.state.services.get(beat.serviceId);
      if (known) checkServiceVersion(known.info, known.healthy ? [] : machine.state.services.values());
      const renew = () => leases.heartbeat(beat);
      await (known?.healthy === false ? schemas.readmit(known.info, renew) : renew());
      return { timeMs: now() };
    },
    async unregister(serviceId) {
      await proposeOrThrow(machine, { type: 'unregister', serviceId });
    },
    serviceStatus: async (serviceId) => leases.status(serviceId),
    listServices: async () => leases.list(),
    watch: (signal) => watchClusterState(machine, AbortSignal.any(signal ? [signal, closing] : [closing])),
    async currentState(known) {
      const state = await machine.read();
      return known.revision === state.revision ? known : clusterState(state);
    },
    tableLocations: async (tenant) => (await machine.read()).namespaces.get(tenant)?.tables ?? new Map(),
    async openLog({ logId, acceptorId, nextLsn }) {
      checkLogIds({ logId, acceptorId });
      return proposeOrThrow<OpenedLog>(machine, { type: 'open-log', logId, acceptorId, nextLsn });
    },
    async assignLog({ logId, acceptorId, writerId, renew = false, behind = behindInAnyTable }) {
      checkLogIds({ logId, acceptorId, writerId });
      checkBehind(behind);
      const command = { type: 'assign-log', logId, acceptorId, writerId, renew, behind } as const;
      return { epoch: await proposeOrThrow<number>(machine, command) };
    },
    async reportLog({ logId, epoch, behind, writerHasRows }) {
      checkBehind(behind);
      await proposeOrThrow(machine, { type: 'report-log', logId, epoch, behind, writerHasRows });
    },
    async drainLog({ logId, epoch, onlyInSync = false }) {
      await proposeOrThrow(machine, { type: 'drain-log', logId, epoch, onlyInSync });
    },
    async giveUpLog({ logId, epoch }) {
      await proposeOrThrow(machine, { type: 'give-up-log', logId, epoch });
    },
    async copyLog({ logId, acceptorId, copiesEpoch, holders }) {
      checkLogIds({ logId, acceptorId });
      checkHolders(holders);
      const command = { type: 'copy-log', logId, acceptorId, copiesEpoch, holders } as const;
      return { epoch: await proposeOrThrow<number>(machine, command) };
    },
    async offerCopy({ logId, holderId, copiesEpoch, lastLsn }) {
      await proposeOrThrow(machine, { type: 'offer-copy', logId, holderId, copiesEpoch, lastLsn });
    },
    registerSchema: async (schema, serviceId) => inTextFormat(await schemas.register(schema, serviceId)),
    getSchema: async (query) => inTextFormat(schemas.get(query)),
    listSchemas: () => schemas.overview(),
    pipelines: createPipelineStore(machine, now),
    rules: createRuleStore(machine),
    dashboards: createDashboardStore(parts),
    dashboardLibrary: createDashboardLibrary(parts),
    documents: createDocumentStore(parts),
    close: async () => {},
  };
}
