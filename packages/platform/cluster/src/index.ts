export { advertisedAddress, type ListeningAddress } from './advertised-address.ts';
export { type ArrowFigures, type ArrowMetricName, arrowMetricHelp } from './arrow/arrow-figures.ts';
export { ArrowMeter, type ArrowMeterOptions } from './arrow/arrow-meter.ts';
export { type ArrowLabels, createArrowMeter, type ExportedArrowMeter } from './arrow/arrow-metrics.ts';
export { ClusterClock, deletionTime } from './cluster-clock.ts';
export { clusterFetch } from './cluster-fetch.ts';
export { ClusterKey, type ClusterKeyOptions, clockOffsetMsMax } from './cluster-key.ts';
export { connectControlPlane } from './connect.ts';
export { connectionFailure } from './connection-failure.ts';
export type { ControlPlane } from './control-plane.ts';
export { createFlightClients, type FlightClients, type FlightClientsOptions } from './flight-clients.ts';
export {
  type JoinAsServiceOptions,
  type JoinedService,
  joinAsService,
  prepareService,
} from './join-as-service.ts';
export type { Membership, MembershipLogger } from './membership.ts';
export { type OwnCertificate, ownCertificate } from './own-certificate.ts';
export { refusesConnections } from './refuses-connections.ts';
export { rendezvous } from './rendezvous.ts';
export { type AnsweredRequest, createRequestMetrics, type RequestMetrics } from './request-metrics.ts';
export type { SchemaConnection, SchemaOverview, SchemaVersion } from './schema-overview.ts';
export { type ServiceDeps, serveFlight } from './serve-flight.ts';
export { schemaRefusal, signalEvents } from './signal-events.ts';
