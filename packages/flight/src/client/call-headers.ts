import type { FlightClient } from '../client.ts';
import { mapOptions } from '../wrap-calls.ts';

/**
 * Wraps a client so that it sends headers with every call. Headers of a single call take precedence. A function is
 * called for each call. Closing the result closes the inner client.
 */
export function withCallHeaders(
  client: FlightClient,
  headers: Readonly<Record<string, string>> | (() => Readonly<Record<string, string>>),
): FlightClient {
  return mapOptions(client, (options) => ({
    ...options,
    metadata: { ...(typeof headers === 'function' ? headers() : headers), ...options.metadata },
  }));
}
