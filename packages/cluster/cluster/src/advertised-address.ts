import { isIPv6 } from 'node:net';
import { hostname } from 'node:os';

export interface ListeningAddress {
  /** The address that a service listens on. */
  readonly host: string;
  /** The host name or address under which others reach the service, if it differs. */
  readonly advertisedHost?: string | undefined;
}

/**
 * Addresses that other machines can't use: the wildcard addresses, and addresses with a zone. Such a service is reached
 * by its machine's name.
 */
const ownAddress = /^(?:0\.0\.0\.0|[0:]*::[0:]*|0(?::0){7}|.*%.*)$/;

/**
 * The `host:port` under which other services reach a port of this one, with brackets around an IPv6 address:
 * `[::1]:8816`.
 */
export function advertisedAddress({ host, advertisedHost }: ListeningAddress, port: number): string {
  const name = advertisedHost ?? (ownAddress.test(host) ? hostname() : host);
  return `${isIPv6(name) ? `[${name}]` : name}:${port}`;
}
