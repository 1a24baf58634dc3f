import type { ControlPlane } from '@signaldb/cluster';
import { GrpcError, type ServiceImplementation, Status } from '@signaldb/grpc';
import { type ComponentInfo, ComponentType, HealthStatus } from '@signaldb/proto/flowctl/v1/common';
import type { ComponentStatusResponse, ControlPlaneServiceService } from '@signaldb/proto/flowctl/v1/control_plane';
import { type ServiceInfo, type ServiceStatus, serviceInfo, wire } from '@signaldb/protocol';
import { Cache } from '@signaldb/runtime/cache';
import { heartbeatIntervalMetadata } from '../membership/leases.ts';
import type { FlowState, ServiceRecord } from '../state/state.ts';

const componentTypes = new Map<ServiceInfo['type'], ComponentType>([
  ['source', ComponentType.COMPONENT_TYPE_SOURCE],
  ['processor', ComponentType.COMPONENT_TYPE_PROCESSOR],
  ['sink', ComponentType.COMPONENT_TYPE_CONSUMER],
]);

/** The default of flowctl's Go SDK, whose components ignore the lease. */
const sdkHeartbeatIntervalMs = 30_000;

/** `flowctl.v1.ControlPlaneService`: the same registrations, in the form that clients of flowctl's SDK know. */
export function componentService(
  controlPlane: ControlPlane,
  state: () => FlowState,
): ServiceImplementation<typeof ControlPlaneServiceService> {
  const components = () => [...state().services.values()];
  /** What components say about themselves. Like their metrics, this is kept in memory. */
  const reported = new Map<string, { readonly epoch: number; readonly status: HealthStatus }>();
  /** The SDK never registers again, so a heartbeat does that for a component that was removed for its silence. */
  const known = new Cache<ServiceInfo>({ entriesMax: 256 });
  const healthOf = ({ info, epoch, healthy }: ServiceRecord): HealthStatus => {
    if (!healthy) return HealthStatus.HEALTH_STATUS_UNHEALTHY;
    const last = reported.get(info.serviceId);
    return last?.epoch === epoch ? last.status : HealthStatus.HEALTH_STATUS_HEALTHY;
  };
  const isHealthy = (record: ServiceRecord) => healthOf(record) !== HealthStatus.HEALTH_STATUS_UNHEALTHY;
  return {
    async registerComponent({ component, componentId }) {
      if (!component) throw new GrpcError(Status.INVALID_ARGUMENT, 'component is missing.');
      const info = toServiceInfo(component, componentId || component.id);
      const { serviceId } = await controlPlane.register(info);
      known.set(serviceId, { ...info, serviceId });
      return { serviceId, assignedTopics: [], connectionInfo: {} };
    },
    async unregisterComponent({ serviceId }) {
      if (!state().services.has(serviceId)) throw notFound(serviceId);
      known.delete(serviceId);
      await controlPlane.unregister(serviceId);
      return {};
    },
    async discoverComponents({ type, eventTypes, metadataFilters }) {
      const wantedMetadata = Object.entries(metadataFilters);
      const found = components().filter((record) => {
        const { info } = record;
        const handled = new Set([...info.inputEventTypes, ...info.outputEventTypes]);
        return (
          isHealthy(record) &&
          (type === ComponentType.COMPONENT_TYPE_UNSPECIFIED || componentTypes.get(info.type) === type) &&
          (eventTypes.length === 0 || eventTypes.some((eventType) => handled.has(eventType))) &&
          wantedMetadata.every(([key, value]) => info.metadata[key] === value)
        );
      });
      return { components: found.map(toComponent) };
    },
    async heartbeat({ serviceId, status, metrics }) {
      const registered = state().services.get(serviceId)?.info;
      const forgotten = registered ? undefined : known.get(serviceId);
      if (registered) known.set(serviceId, registered);
      if (forgotten) await controlPlane.register(forgotten);
      const numbers = Object.entries(metrics).map(([name, text]) => [name, Number(text)] as const);
      await controlPlane.heartbeat({
        serviceId,
        epoch: 0,
        metrics: Object.fromEntries(numbers.filter(([, value]) => !Number.isNaN(value))),
      });
      for (const id of reported.keys()) if (!state().services.has(id)) reported.delete(id);
      const epoch = state().services.get(serviceId)?.epoch;
      if (epoch === undefined || status === HealthStatus.HEALTH_STATUS_UNKNOWN) reported.delete(serviceId);
      else reported.set(serviceId, { epoch, status });
      return {};
    },
    async getComponentStatus({ serviceId }) {
      const record = state().services.get(serviceId);
      if (!record) throw notFound(serviceId);
      return toStatus(record, healthOf(record), await controlPlane.serviceStatus(serviceId));
    },
    async listComponents({ typeFilter, includeUnhealthy }) {
      const statuses = new Map((await controlPlane.listServices()).map((status) => [status.serviceId, status]));
      const found = components().filter(
        (record) =>
          (isHealthy(record) || includeUnhealthy) &&
          (typeFilter === ComponentType.COMPONENT_TYPE_UNSPECIFIED ||
            componentTypes.get(record.info.type) === typeFilter),
      );
      return {
        components: found.map((record) => toStatus(record, healthOf(record), statuses.get(record.info.serviceId))),
      };
    },
  };
}

const notFound = (serviceId: string) => new GrpcError(Status.NOT_FOUND, `No component "${serviceId}" is registered.`);

/** A registration has no fields for name, description and version, so they are stored as metadata. */
function toServiceInfo(component: ComponentInfo, serviceId: string): ServiceInfo {
  const type = [...componentTypes].find(([, value]) => value === component.type)?.[0] ?? 'unspecified';
  const { name, description, version } = component;
  const { role = '', ...metadata } = component.metadata;
  return serviceInfo({
    serviceId,
    type,
    role,
    location:
      component.endpoint && !component.endpoint.includes('://') ? `grpc://${component.endpoint}` : component.endpoint,
    inputEventTypes: component.inputEventTypes,
    outputEventTypes: component.outputEventTypes,
    metadata: {
      [heartbeatIntervalMetadata]: String(sdkHeartbeatIntervalMs),
      ...metadata,
      ...(name && { name }),
      ...(description && { description }),
      ...(version && { version }),
    },
  });
}

function toComponent({ info }: ServiceRecord): ComponentInfo {
  const {
    name = info.serviceId,
    description = '',
    version = '',
    [heartbeatIntervalMetadata]: _,
    ...metadata
  } = info.metadata;
  return {
    id: info.serviceId,
    name,
    description,
    version,
    type: componentTypes.get(info.type) ?? ComponentType.COMPONENT_TYPE_UNSPECIFIED,
    inputEventTypes: [...info.inputEventTypes],
    outputEventTypes: [...info.outputEventTypes],
    endpoint: info.location.replace(/^grpc:\/\//, ''),
    metadata: { ...metadata, ...(info.role && { role: info.role }) },
  };
}

function toStatus(
  record: ServiceRecord,
  health: HealthStatus,
  status: ServiceStatus | undefined,
): ComponentStatusResponse {
  return {
    component: toComponent(record),
    status: health,
    lastHeartbeat: status && wire.timestampToWire(status.lastHeartbeatMs),
    metrics: Object.fromEntries(Object.entries(status?.metrics ?? {}).map(([name, value]) => [name, String(value)])),
    registeredAt: wire.timestampToWire(record.registeredAtMs),
  };
}
