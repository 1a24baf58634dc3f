// What an acceptor publishes about its HTTP port in the metadata of its registration.
import type { ServiceEntry } from '@signaldb/protocol';

/** An acceptor's HTTP port, with the settings that a router applies before it forwards a write. */
export interface WriteEndpoint {
  /** `host:port`. */
  readonly address: string;
  readonly corsOrigins: readonly string[];
  readonly requestBytesMax: number;
  /** Whether a request that is sent twice is stored once. */
  readonly recognisesRepeats: boolean;
}

export const endpointMetadata = (endpoint: WriteEndpoint): Record<string, string> => ({
  otlp_http: endpoint.address,
  request_bytes_max: String(endpoint.requestBytesMax),
  ...(endpoint.corsOrigins.length > 0 && { cors_origins: endpoint.corsOrigins.join(' ') }),
  ...(!endpoint.recognisesRepeats && { stores_repeats: 'true' }),
});

/** Reads what `endpointMetadata` has written. */
export const endpointOf = ({ metadata }: Pick<ServiceEntry, 'metadata'>): WriteEndpoint => ({
  address: metadata.otlp_http ?? '',
  corsOrigins: metadata.cors_origins?.split(' ') ?? [],
  requestBytesMax: Number(metadata.request_bytes_max),
  recognisesRepeats: metadata.stores_repeats === undefined,
});
