// Connections to services whose addresses come and go, as those of pods do.
import { lookup } from 'node:dns';
import { isIP, type LookupFunction, type Socket } from 'node:net';
import type { FlightClient } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { ClusterState } from '@signaldb/protocol';

/** The operating system accepts a connection even if the service is busy. This leaves time for one lost packet. */
export const dialMsMax = 1500;
/** The `code` of the error with which `limitDial` ends a socket. Nothing was sent. */
export const dialTimeoutCode = 'DIAL_TIMEOUT';
/** The key of a service's metadata that has the IP address of its advertised host. */
export const ipMetadata = 'ip';

/**
 * Ends a socket whose TCP connection isn't established in time. The address of a stopped pod, or a network policy that
 * doesn't know a new pod yet, drops packets instead of rejecting them. Resolving the host's name doesn't count.
 */
export function limitDial(socket: Socket, host: string, msMax = dialMsMax): void {
  if (!socket.connecting) return;
  const end = () => {
    const error = new Error(`no connection to ${host} within ${msMax} ms`);
    if (socket.connecting) socket.destroy(Object.assign(error, { code: dialTimeoutCode }));
  };
  const start = () => {
    // If this process was busy, the connection may be waiting in the next iteration of the event loop.
    const timer = setTimeout(() => setImmediate(end), msMax).unref();
    socket.once('connect', () => clearTimeout(timer)).once('close', () => clearTimeout(timer));
  };
  if (isIP(host.replace(/^\[(.*)\]$/, '$1'))) start();
  else socket.once('lookup', start);
}

/** Resolves a host to the IP address that its newest service has registered. Asks DNS, which may lag, for other hosts. */
export function lookupIn(state: () => ClusterState): LookupFunction {
  return (host, options, callback) => {
    const there = state().services.filter(({ location }) => location.includes(`//${host}:`));
    const address = there.sort((a, b) => b.epoch - a.epoch)[0]?.metadata[ipMetadata] ?? '';
    const family = isIP(address);
    if (family === 0) return lookup(host, options, callback);
    setImmediate(() => (options.all ? callback(null, [{ address, family }]) : callback(null, address, family)));
  };
}

const pingMsMax = 2000;

/** Makes a call that costs a service nothing. @throws GrpcError if the service doesn't respond or is closing */
export async function ping(client: Pick<FlightClient, 'listActions'>, signal?: AbortSignal): Promise<void> {
  try {
    for await (const _ of client.listActions({ timeoutMs: pingMsMax, ...(signal && { signal }) }));
  } catch (error) {
    if (!(error instanceof GrpcError) || silences.includes(error.code)) throw error;
  }
}

const silences: readonly number[] = [Status.UNAVAILABLE, Status.DEADLINE_EXCEEDED, Status.CANCELLED];
