import type * as pb from '@signaldb/proto/flowctl/control_plane';
import {
  behindInAnyTable,
  type ClusterState,
  type LogBehind,
  type LogCopies,
  type LogEntry,
  type SchemaInfo,
  type ServiceEntry,
  type ServiceInfo,
  type ServiceStatus,
  type ServiceType,
} from './control-plane.ts';

/**
 * Metadata name of the cluster's key, in base64, in the answer to a registration. Absent if the control plane doesn't
 * send the key.
 */
export const clusterKeyInfo = 'signaldb.cluster_key';

/** Metadata name of the control plane's clock, in milliseconds since 1970, in the answer to a heartbeat. */
export const timeInfo = 'signaldb.time_ms';

/** The request header with which a caller of GetSchema chooses the form of the answer: `text` or `binary`. */
export const schemaFormHeader = 'signaldb-schema-form';

const serviceTypes: readonly ServiceType[] = ['unspecified', 'source', 'processor', 'sink', 'pipeline'];

/** Converts between the messages of `flowctl.ControlPlane` and the types that the code uses, in both directions. */

function serviceTypeToWire(type: ServiceType): pb.ServiceType {
  return serviceTypes.indexOf(type) as pb.ServiceType;
}

function serviceTypeFromWire(type: pb.ServiceType): ServiceType {
  return serviceTypes[type] ?? 'unspecified';
}

/** Role and location are sent as metadata. Services that don't know them leave them out. */
export function serviceInfoToWire(info: ServiceInfo): pb.ServiceInfo {
  return {
    serviceId: info.serviceId,
    serviceType: serviceTypeToWire(info.type),
    inputEventTypes: [...info.inputEventTypes],
    outputEventTypes: [...info.outputEventTypes],
    healthEndpoint: info.healthEndpoint,
    maxInflight: info.maxInflight,
    metadata: {
      ...info.metadata,
      ...(info.role && { role: info.role }),
      ...(info.location && { location: info.location }),
    },
    supportedSchemas: info.supportedSchemas.map(schemaToWire),
  };
}

export function serviceInfoFromWire(message: pb.ServiceInfo): ServiceInfo {
  const { role = '', location = '', ...metadata } = message.metadata;
  return {
    serviceId: message.serviceId,
    type: serviceTypeFromWire(message.serviceType),
    role,
    location,
    inputEventTypes: message.inputEventTypes,
    outputEventTypes: message.outputEventTypes,
    healthEndpoint: message.healthEndpoint,
    maxInflight: message.maxInflight,
    metadata,
    supportedSchemas: message.supportedSchemas.map(schemaFromWire),
  };
}

export function schemaToWire(schema: SchemaInfo): pb.SchemaInfo {
  return { ...schema, compatibleVersions: [...schema.compatibleVersions] };
}

export function schemaFromWire(message: pb.SchemaInfo): SchemaInfo {
  return message;
}

export function statusToWire(status: ServiceStatus): pb.ServiceStatus {
  return {
    serviceId: status.serviceId,
    serviceType: serviceTypeToWire(status.type),
    isHealthy: status.healthy,
    lastHeartbeat: timestampToWire(status.lastHeartbeatMs),
    metrics: { ...status.metrics },
    componentId: status.serviceId,
  };
}

export function statusFromWire(message: pb.ServiceStatus): ServiceStatus {
  return {
    serviceId: message.serviceId,
    type: serviceTypeFromWire(message.serviceType),
    healthy: message.isHealthy,
    lastHeartbeatMs: timestampFromWire(message.lastHeartbeat),
    metrics: message.metrics,
  };
}

export function stateToWire(state: ClusterState): pb.ClusterState {
  return {
    revision: BigInt(state.revision),
    services: state.services.map(entryToWire),
    logs: state.logs.map(logToWire),
  };
}

export function stateFromWire(message: pb.ClusterState): ClusterState {
  return {
    revision: Number(message.revision),
    services: message.services.map(entryFromWire),
    logs: message.logs.map(logFromWire),
  };
}

function entryToWire(entry: ServiceEntry): pb.ServiceEntry {
  const { type, healthy, epoch, ...rest } = entry;
  return {
    ...rest,
    serviceType: serviceTypeToWire(type),
    isHealthy: healthy,
    epoch: BigInt(epoch),
    metadata: { ...entry.metadata },
    inputEventTypes: [...entry.inputEventTypes],
    outputEventTypes: [...entry.outputEventTypes],
  };
}

function entryFromWire({ serviceType, isHealthy, epoch, ...rest }: pb.ServiceEntry): ServiceEntry {
  return { ...rest, type: serviceTypeFromWire(serviceType), healthy: isHealthy, epoch: Number(epoch) };
}

function logToWire({ behind, copies, ...log }: LogEntry): pb.LogEntry {
  return { ...log, epoch: BigInt(log.epoch), ...behindToWire(behind), copies: copies && copiesToWire(copies) };
}

function logFromWire({ inSync, behind, copies, ...message }: pb.LogEntry): LogEntry {
  return {
    ...message,
    epoch: Number(message.epoch),
    behind: behindFromWire({ inSync, behind }),
    ...(copies && { copies: copiesFromWire(copies) }),
  };
}

function copiesToWire({ holders, epoch }: LogCopies): pb.LogCopies {
  return { holders: [...holders], epoch: BigInt(epoch) };
}

function copiesFromWire({ holders, epoch }: pb.LogCopies): LogCopies {
  return { holders, epoch: Number(epoch) };
}

/**
 * A write-ahead log that is not in sync, but has no description of its missing rows, comes from a service of an older
 * version.
 */
export function behindToWire(behind: LogBehind | null): { inSync: boolean; behind: pb.LogBehind | undefined } {
  if (behind === null) return { inSync: true, behind: undefined };
  const { tables = [], rows, bytes, sinceMs } = behind;
  return {
    inSync: false,
    behind: {
      tables: tables.map(({ tenant, table, tableUuid = '' }) => ({ tenant, table, tableUuid })),
      rows: rows === undefined ? undefined : BigInt(rows),
      bytes: bytes === undefined ? undefined : BigInt(bytes),
      sinceMs: BigInt(sinceMs),
    },
  };
}

export function behindFromWire(message: {
  readonly inSync: boolean;
  readonly behind?: pb.LogBehind | undefined;
}): LogBehind | null {
  if (message.inSync) return null;
  if (message.behind === undefined) return behindInAnyTable;
  const { tables, rows, bytes, sinceMs } = message.behind;
  return {
    tables:
      tables.length === 0
        ? undefined
        : tables.map(({ tenant, table, tableUuid }) => ({ tenant, table, ...(tableUuid !== '' && { tableUuid }) })),
    rows: rows === undefined ? undefined : Number(rows),
    bytes: bytes === undefined ? undefined : Number(bytes),
    sinceMs: Number(sinceMs),
  };
}

export function timestampToWire(ms: number): { seconds: bigint; nanos: number } {
  const seconds = Math.floor(ms / 1000);
  return { seconds: BigInt(seconds), nanos: Math.round((ms - seconds * 1000) * 1e6) };
}

export function timestampFromWire(timestamp: { seconds: bigint; nanos: number } | undefined): number {
  return timestamp ? Number(timestamp.seconds) * 1000 + timestamp.nanos / 1e6 : 0;
}
