import { requireToken } from '@signaldb/component/wire';
import { createGrpcServer, GrpcError, Status } from '@signaldb/grpc';
import { PermanentError, type StepContext, type StepSpec } from '@signaldb/pipeline';
import { ControlPlaneService } from '@signaldb/proto/flowctl/arrow';
import { ControlPlaneServiceService } from '@signaldb/proto/flowctl/v1/control_plane';
import { type ServiceInfo, serviceInfo } from '@signaldb/protocol';
import type { StepHost } from '../host.ts';
import { type Contact, hostPort } from '../launch/launched.ts';

interface GatewayOptions {
  readonly context: StepContext;
  readonly controlPlane: StepHost['controlPlane'];
  /** The address at which components reach the runner. */
  readonly host: string;
  readonly token: string;
}

const metricsMax = 100;
const sdkService = '/flowctl.v1.';
const passedMetadata = ['schema_evolution', 'data_format', 'arrow_version', 'description'];

/**
 * The control plane as the components of one step see it. They have no credentials of the cluster, so the runner passes
 * their registrations and heartbeats on. It chooses their ids and role, so that none can pose as another service.
 */
export async function openGateway(
  step: StepSpec,
  options: GatewayOptions,
): Promise<Contact & { close(): Promise<void> }> {
  const { context, controlPlane, host, token } = options;
  const registered = new Map<string, ServiceInfo>();
  const forget = (serviceId: string) => {
    registered.delete(serviceId);
    return controlPlane
      .unregister(serviceId)
      .catch((err: unknown) =>
        context.logger.debug({ err, serviceId }, 'a component stays registered until its lease ends'),
      );
  };

  async function register(ownId: string, given: Partial<ServiceInfo>, intervalMs: number): Promise<string> {
    const serviceId = `${context.tenant}/${context.pipeline.name}/${step.id}/${ownId.split('/').at(-1)?.slice(0, 64) || '0'}`;
    const kept = Object.entries(given.metadata ?? {}).filter(([key]) => passedMetadata.includes(key));
    const metadata = { ...Object.fromEntries(kept), heartbeat_interval_ms: String(intervalMs) };
    const info = serviceInfo({ ...given, serviceId, type: step.role, role: 'component', metadata });
    await controlPlane.register(info).catch((error: GrpcError) => {
      // A component may ignore the refusal, and send its data all the same.
      if (error.code === Status.FAILED_PRECONDITION || error.code === Status.INVALID_ARGUMENT)
        context.fail(new PermanentError(`its registration was rejected: ${error.details}`));
      throw error;
    });
    registered.delete(serviceId);
    registered.set(serviceId, info);
    // A pod that replaces another has a new id.
    for (const oldest of [...registered.keys()].slice(0, -2 * step.replicas)) await forget(oldest);
    return serviceId;
  }

  async function heartbeat(serviceId: string, values: readonly (readonly [string, number])[]): Promise<void> {
    const info = registered.get(serviceId);
    if (!info) throw new GrpcError(Status.NOT_FOUND, `No service "${serviceId}" is registered.`);
    const metrics = Object.fromEntries(values.filter(([, value]) => Number.isFinite(value)).slice(0, metricsMax));
    await controlPlane.heartbeat({ serviceId, epoch: 0, metrics }).catch(async (error: GrpcError) => {
      if (error.code !== Status.NOT_FOUND) throw error;
      await controlPlane.register(info);
    });
  }

  // The Go SDK can't send a token. Its registrations have no schemas, and the runner takes no address from them.
  const checkToken = requireToken(token);
  const server = createGrpcServer({
    limits: { receiveMessageBytesMax: 4 << 20 },
    interceptors: [(call) => (call.path.startsWith(sdkService) ? undefined : checkToken(call))],
  });
  const answer = (serviceId: string) => ({ serviceId, topicNames: [], assignedTopics: [], connectionInfo: {} });
  server.addService(
    { register: ControlPlaneService.register, heartbeat: ControlPlaneService.heartbeat },
    {
      async register({ serviceId, inputEventTypes, outputEventTypes, metadata, ...message }) {
        const supportedSchemas = message.supportedSchemas.map((schema) => ({
          ...schema,
          schemaDefinition: schema.schemaDefinition.toString('base64'),
          compatibleVersions: [],
        }));
        const given = { inputEventTypes, outputEventTypes, metadata, supportedSchemas };
        return answer(await register(serviceId, given, Number(metadata.heartbeat_interval_ms) || 2000));
      },
      async heartbeat({ serviceId, metrics }) {
        await heartbeat(serviceId, Object.entries(metrics));
        return answer(serviceId);
      },
    },
  );
  server.addService(
    { register: ControlPlaneServiceService.registerComponent, heartbeat: ControlPlaneServiceService.heartbeat },
    {
      async register({ component, componentId }) {
        const { id = '', inputEventTypes = [], outputEventTypes = [] } = component ?? {};
        return answer(await register(componentId || id, { inputEventTypes, outputEventTypes }, 30_000));
      },
      async heartbeat({ serviceId, metrics }) {
        await heartbeat(
          serviceId,
          Object.entries(metrics).map(([name, text]) => [name, Number(text)]),
        );
        return {};
      },
    },
  );
  const { port } = await server.listen({ host, port: 0 });
  return {
    endpoint: hostPort(host, port),
    token,
    async close() {
      await server.close({ graceMs: 0 });
      await Promise.all([...registered.keys()].map(forget));
    },
  };
}
