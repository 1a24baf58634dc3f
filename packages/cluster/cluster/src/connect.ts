import { GrpcError, Status } from '@signaldb/grpc';
import * as pb from '@signaldb/proto/flowctl/control_plane';
import {
  behindInAnyTable,
  type ClusterState,
  dashboardLibraryMethods,
  dashboardStoreMethods,
  documentStoreMethods,
  pipelineStoreMethods,
  ruleStoreMethods,
  type SchemaInfo,
  serviceInfo,
  wire,
} from '@signaldb/protocol';
import { createBackoff, retry } from '@signaldb/runtime/async';
import type { ControlPlane } from './control-plane.ts';
import { type ChannelOptions, openChannel } from './control-plane-channel.ts';
import { ipMetadata } from './dial.ts';
import type { VersionsClient } from './versions-client.ts';

const methods = pb.ControlPlaneService;

/** How long the control plane may be unavailable while its leader hands over to another node. */
const handOverMsMax = 2000;

/**
 * Creates a client of `flowctl.ControlPlane`. It connects again whenever the connection is lost. Meanwhile, single
 * calls fail with UNAVAILABLE or DEADLINE_EXCEEDED, and watches wait.
 */
export function connectControlPlane(
  address: string,
  options: Partial<Omit<ChannelOptions, 'address'>> & {
    /** Registered with the service, so that others needn't resolve the name of its host. */
    readonly advertisedIp?: string | undefined;
  } = {},
): ControlPlane {
  const { timeoutMs = 5000, advertisedIp } = options;
  const channel = openChannel({ ...options, address, timeoutMs });
  let versions: VersionsClient | undefined;
  const closed = new AbortController();

  return {
    async register(info) {
      const metadata = { ...info.metadata, ...(advertisedIp && { [ipMetadata]: advertisedIp }) };
      const ack = await channel.unary(methods.register, wire.serviceInfoToWire({ ...info, metadata }));
      const key = ack.connectionInfo[wire.clusterKeyInfo];
      if (key) options.clusterKey?.learn(Buffer.from(key, 'base64'));
      else if (options.clusterKey?.known === false)
        throw new GrpcError(
          Status.FAILED_PRECONDITION,
          'this service has no cluster key, but the control plane has one: set auth.clusterKey to the same secret as for flowctl',
        );
      return { serviceId: ack.serviceId, epoch: Number(ack.epoch), leaseMs: Number(ack.leaseMs) };
    },
    async heartbeat({ serviceId, epoch, metrics }) {
      const timestamp = wire.timestampToWire(Date.now());
      const request = { serviceId, epoch: BigInt(epoch), timestamp, metrics: { ...metrics } };
      const { connectionInfo } = await channel.unary(methods.heartbeat, request);
      const timeMs = Number(connectionInfo[wire.timeInfo]);
      return timeMs > 0 ? { timeMs } : {};
    },
    async unregister(serviceId) {
      await overHandOver(() => channel.unary(methods.unregister, { serviceId }, Math.min(timeoutMs, 2000)));
    },
    async serviceStatus(serviceId) {
      return wire.statusFromWire(
        await channel.unary(methods.getServiceStatus, wire.serviceInfoToWire(serviceInfo({ serviceId }))),
      );
    },
    async listServices() {
      return (await channel.unary(methods.listServices, {})).services.map(wire.statusFromWire);
    },
    watch(signal) {
      return watchForever(signal ? AbortSignal.any([signal, closed.signal]) : closed.signal);
    },
    async currentState(known) {
      const message = await channel.unary(methods.getClusterState, { knownRevision: BigInt(known.revision) });
      return Number(message.revision) === known.revision ? known : wire.stateFromWire(message);
    },
    async currentVersions(request) {
      if (!versions) {
        // Commands don't make this call, and start faster without Flight.
        const { VersionsClient } = await import('./versions-client.ts');
        versions ??= new VersionsClient({ ...options, timeoutMs });
      }
      return closed.signal.aborted ? undefined : versions.ask(channel.location(), request);
    },
    async tableLocations(tenant) {
      return new Map(Object.entries((await channel.unary(methods.listTableLocations, { tenant })).locations));
    },
    async openLog({ logId, acceptorId, nextLsn }) {
      const opened = await channel.unary(methods.openLog, { logId, acceptorId, nextLsn: BigInt(nextLsn) });
      return { firstLsn: Number(opened.firstLsn), lastLsn: Number(opened.lastLsn), epoch: Number(opened.epoch) };
    },
    async assignLog({ logId, acceptorId, writerId, renew = false, behind = behindInAnyTable }) {
      const request = { logId, acceptorId, writerId, renew, ...wire.behindToWire(behind) };
      const { epoch } = await channel.unary(methods.assignLog, request);
      return { epoch: Number(epoch) };
    },
    async reportLog({ logId, epoch, behind, writerHasRows }) {
      const request = { logId, epoch: BigInt(epoch), behind: wire.behindToWire(behind).behind, writerHasRows };
      await channel.unary(methods.reportLog, request);
    },
    async drainLog({ logId, epoch, onlyInSync = false }) {
      await overHandOver(() => channel.unary(methods.drainLog, { logId, epoch: BigInt(epoch), onlyInSync }));
    },
    async giveUpLog({ logId, epoch }) {
      await channel.unary(methods.giveUpLog, { logId, epoch: BigInt(epoch) });
    },
    async copyLog({ logId, acceptorId, copiesEpoch, holders }) {
      const request = { logId, acceptorId, copiesEpoch: BigInt(copiesEpoch), holders: [...holders] };
      const { epoch } = await channel.unary(methods.copyLog, request);
      return { epoch: Number(epoch) };
    },
    async offerCopy({ logId, holderId, copiesEpoch, lastLsn }) {
      const numbers = { copiesEpoch: BigInt(copiesEpoch), lastLsn: BigInt(lastLsn) };
      await channel.unary(methods.offerCopy, { logId, holderId, ...numbers });
    },
    async registerSchema(schema, serviceId = '') {
      const request = { serviceId, schemaInfo: wire.schemaToWire(schema) };
      return schemaFromAnswer(await channel.unary(methods.registerSchema, request));
    },
    async getSchema({ eventType, version = 0, fingerprint = '' }) {
      const request = { eventType, version, schemaFingerprint: fingerprint };
      const headers = { [wire.schemaFormHeader]: 'text' };
      return schemaFromAnswer(await channel.unary(methods.getSchema, request, timeoutMs, headers));
    },
    async listSchemas() {
      const { versions, connections } = await channel.unary(methods.listSchemas, {});
      return {
        versions: versions.map((each) => ({
          ...each,
          registeredAtMs: Number(each.registeredAtMs),
          readersOnly: each.readersOnly ?? false,
        })),
        connections,
      };
    },
    pipelines: {
      list: (tenant) => channel.unary(pipelineStoreMethods.list, { tenant }),
      change: (change) => channel.unary(pipelineStoreMethods.change, change),
      runs: (tenant) => channel.unary(pipelineStoreMethods.runs, { tenant }),
    },
    rules: {
      list: (tenant, options) => channel.unary(ruleStoreMethods.list, { tenant, ...options }),
      change: (change) => channel.unary(ruleStoreMethods.change, change),
      claim: (key) => channel.unary(ruleStoreMethods.claim, key),
      save: (checkpoint) => channel.unary(ruleStoreMethods.save, checkpoint),
    },
    documents: {
      list: (request) => channel.unary(documentStoreMethods.list, request),
      change: (change) => channel.unary(documentStoreMethods.change, change),
    },
    dashboardLibrary: {
      folders: (request) => channel.unary(dashboardLibraryMethods.folders, request),
      archive: (request) => channel.unary(dashboardLibraryMethods.archive, request),
      archived: (request) => channel.unary(dashboardLibraryMethods.archived, request),
      annotations: (request) => channel.unary(dashboardLibraryMethods.annotations, request),
      change: (request) => channel.unary(dashboardLibraryMethods.change, request),
    },
    dashboards: {
      list: (tenant) => channel.unary(dashboardStoreMethods.list, { tenant }),
      get: (tenant, uid) => channel.unary(dashboardStoreMethods.get, { tenant, uid }),
      put: (dashboard) => channel.unary(dashboardStoreMethods.put, dashboard),
      remove: (key) => channel.unary(dashboardStoreMethods.remove, key),
    },
    async close() {
      closed.abort();
      channel.close();
      versions?.close();
    },
  };

  /** Repeats an idempotent call of a service that is stopping, which can't try again later. */
  function overHandOver(call: () => Promise<unknown>): Promise<unknown> {
    const when = (error: unknown) => (error as GrpcError).code === Status.UNAVAILABLE && !closed.signal.aborted;
    return retry(call, { when, msMax: Math.min(timeoutMs, handOverMsMax), backoff: { maxMs: 250 } });
  }

  async function* watchForever(signal: AbortSignal): AsyncIterable<ClusterState> {
    const backoff = createBackoff({ maxMs: 500 });
    while (!signal.aborted) {
      try {
        for await (const message of channel.stream(methods.watch, {}, signal)) {
          backoff.reset();
          yield wire.stateFromWire(message);
        }
      } catch {
        // The connection failed or was lost. The loop tries again, and the reader keeps the last state meanwhile.
      }
      await backoff.wait(signal);
    }
  }
}

function schemaFromAnswer({ schemaInfo }: pb.SchemaAck | pb.SchemaResponse): SchemaInfo {
  if (!schemaInfo) throw new GrpcError(Status.INTERNAL, 'the control plane answered without schema_info');
  return wire.schemaFromWire(schemaInfo);
}
