import { connectionFailure, type OwnCertificate } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Credentials, diagnose, notAuthenticated, serverUrl } from '@signaldb/operations';
import { z } from '@signaldb/runtime';
import type { SignaldbConfig } from './config.ts';

/** The flag of commands that run SQL. */
export const flightUrlSetting = z
  .string()
  .optional()
  .describe('Flight SQL, such as grpc://host:8082 or grpc+tls://host:8082. Default: that of the server’s settings');

export function flightUrlOf(
  config: Pick<SignaldbConfig, 'router' | 'tls'> & { readonly flightUrl?: string | undefined },
): string {
  const { host, flightPort: port } = config.router;
  return serverUrl(config.flightUrl, { protocol: 'grpc', host, port, hasTls: hasTls(config) });
}

/** Whether the settings of a command suggest that the server uses TLS. */
export const hasTls = ({ tls }: Pick<SignaldbConfig, 'tls'>): boolean => Boolean(tls.certFile ?? tls.caFile);

export interface FlightEndpoint {
  readonly url: string;
  readonly credentials?: Credentials | undefined;
  readonly tls?: Partial<OwnCertificate> | undefined;
}

/** Replaces an error of the connection or of the credentials by one that names the flag to correct. */
export async function explainFlightError(error: unknown, { url, credentials, tls }: FlightEndpoint): Promise<unknown> {
  if (credentials && error instanceof GrpcError && error.code === Status.UNAUTHENTICATED)
    return notAuthenticated(credentials);
  if (
    error instanceof GrpcError &&
    error.code === Status.UNIMPLEMENTED &&
    /Service \S+ isn't served/.test(error.details)
  )
    return new Error(`The server at ${url} does not serve Flight SQL. Set --flight-url; its usual port is 8082.`);
  const reason = connectionFailure(error);
  if (reason === undefined) return error;
  return new Error(`${url} can't be reached: ${(await diagnose({ url, setting: 'flightUrl', tls, reason })).text}`);
}
