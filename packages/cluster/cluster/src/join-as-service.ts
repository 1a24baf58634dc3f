import type { InprocNetwork } from '@signaldb/flight';
import { type ServiceInfo, serviceInfo, versionMetadata } from '@signaldb/protocol';
import { type MemoryBudget, type Metrics, programVersion, type Readiness } from '@signaldb/runtime';
import { advertisedAddress, type ListeningAddress } from './advertised-address.ts';
import type { ArrowMeter } from './arrow/arrow-meter.ts';
import type { ClusterKey } from './cluster-key.ts';
import type { ControlPlane } from './control-plane.ts';
import { createFlightClients, type FlightClients } from './flight-clients.ts';
import { createMembership, type Membership, type MembershipLogger } from './membership.ts';
import { addMembershipMetrics } from './membership-metrics.ts';
import { ownCertificate } from './own-certificate.ts';
import { clientStreamPool } from './pooled-streams.ts';

/** What a service registers, once it listens. */
export interface ServiceRegistration {
  /** Describes the service. The location is added here. */
  readonly info: Partial<Omit<ServiceInfo, 'location'>> & Pick<ServiceInfo, 'role' | 'type'>;
  /** The service's Flight listener for other services. Omit it if the service has none. */
  readonly flight?: ListeningAddress & { readonly port: number | undefined };
  /** Values for `signaldb status`, sent with each heartbeat. */
  readonly load?: () => Record<string, number>;
  /** Its figures are sent with each heartbeat. */
  readonly arrow?: ArrowMeter;
}

export type JoinAsServiceOptions = ServiceOptions & ServiceRegistration;

export interface ServiceOptions {
  readonly controlPlane: ControlPlane;
  readonly logger: MembershipLogger;
  /** Signs calls to other services, to show that they come from the cluster. It gets the cluster's time from here on. */
  readonly clusterKey?: ClusterKey | undefined;
  readonly tls?: Parameters<typeof ownCertificate>[0];
  /** Set if all services run in this process. They then reach each other without a socket. */
  readonly inproc?: InprocNetwork | undefined;
  /** For metrics on the connection to the control plane and the difference between the clocks. */
  readonly metrics?: Metrics;
  /**
   * The service isn't ready before the control plane has registered it: nobody would find it, and if its version or a schema is refused, a rolling upgrade has
   * to stop at its first pod. Afterwards, it stays ready without the control plane.
   */
  readonly readiness?: Readiness;
  /** Its use is sent with each heartbeat, for `signaldb status`. */
  readonly memory?: Pick<MemoryBudget, 'figuresOf'>;
  /** An invalid authentication file is reported with each heartbeat, for `signaldb status`. */
  readonly access?: { hasInvalidFile(): boolean } | undefined;
  /** Interval of pings on idle connections to other services, in milliseconds. */
  readonly keepAliveMs?: number;
}

/** A registered service, with clients of the other services. */
export interface JoinedService {
  readonly membership: Membership;
  readonly clients: FlightClients;
  /** The location under which other services reach this one. Empty if it has no listener for them. */
  readonly location: string;
  /** Leaves the cluster and closes the clients. May be called twice. */
  close(): Promise<void>;
}

/** A service whose parts can be built on its membership before it listens. */
export interface PreparedService extends Omit<JoinedService, 'location'> {
  /** Registers the service in the background, and returns its location. */
  register(registration: ServiceRegistration): string;
}

/** Registers a service and connects it to the others. Returns at once; it is registered in the background. */
export function joinAsService(options: JoinAsServiceOptions): JoinedService {
  const { register, ...service } = prepareService(options.info.role, options);
  return { ...service, location: register(options) };
}

/** The first half of `joinAsService`. Until `register`, the service isn't ready and sees an empty cluster. */
export function prepareService(role: string, options: ServiceOptions): PreparedService {
  const { controlPlane, logger, clusterKey, tls, inproc, keepAliveMs } = options;
  const membership = createMembership({ controlPlane, logger });
  clusterKey?.useClock(() => membership.clock.now() || Date.now());
  if (options.metrics) addMembershipMetrics(role, options.metrics, membership);
  const unknown = `the control plane does not know this ${role} yet`;
  const removeCheck = options.readiness?.add(
    `${role}.accepted`,
    () => membership.refusal ?? (membership.epoch > 0 ? undefined : unknown),
  );
  const clients = createFlightClients({
    membership,
    clusterKey,
    lanes: clientStreamPool(role, clusterKey),
    ...ownCertificate(tls),
    ...(inproc && { inproc }),
    ...(keepAliveMs !== undefined && { keepAliveMs }),
  });
  return {
    membership,
    clients,
    register({ info, flight, load, arrow }) {
      const location = flight ? locationOf(role, flight, options) : '';
      const metadata = { ...info.metadata, [versionMetadata]: programVersion };
      const metrics = () => ({
        ...load?.(),
        ...arrow?.figures(),
        ...options.memory?.figuresOf(role),
        ...(options.access?.hasInvalidFile() && { auth_file_invalid: 1 }),
      });
      membership.join({
        info: serviceInfo({ ...info, location, metadata }),
        metrics,
        onSchemaRefusal: () => arrow?.compatibilityFailed(),
      });
      return location;
    },
    async close() {
      removeCheck?.();
      await membership.leave();
      await clients.close();
    },
  };
}

function locationOf(
  role: string,
  flight: NonNullable<JoinAsServiceOptions['flight']>,
  { tls, inproc }: Pick<JoinAsServiceOptions, 'tls' | 'inproc'>,
): string {
  if (inproc || flight.port === undefined) return `inproc://${role}`;
  return `${tls ? 'grpc+tls' : 'grpc'}://${advertisedAddress(flight, flight.port)}`;
}
