// Where commands find a running SignalDB, and how they call it over HTTP. Errors name the flag to correct.
import { ClusterKey, clusterFetch, type HttpRequest, type HttpResponse, type OwnCertificate } from '@signaldb/cluster';
import { type Credentials, diagnose, notAuthenticated, serverUrl } from '@signaldb/operations';
import { tenantHeader } from '@signaldb/protocol';
import { z } from '@signaldb/runtime';
import type { SignaldbConfig } from './config.ts';

export interface Endpoint {
  readonly url: string;
  readonly tenant?: string | undefined;
  readonly credentials?: Credentials;
  readonly tls?: Partial<OwnCertificate>;
}

/** The flag of commands that run SQL. */
export const flightUrlSetting = z
  .string()
  .optional()
  .describe('Flight SQL, such as grpc://host:8082 or grpc+tls://host:8082. Default: that of the server’s settings');

type ServerConfig = Pick<SignaldbConfig, 'router' | 'tls'>;

/** Whether the settings of a command suggest that the server uses TLS. */
export const hasTls = ({ tls }: ServerConfig): boolean => Boolean(tls.certFile ?? tls.caFile);

/** The URL of the router's HTTP or Flight port. Default: that of the server's settings. */
export function routerUrl(protocol: 'http' | 'grpc', given: string | undefined, config: ServerConfig): string {
  const { host, httpPort, flightPort } = config.router;
  return serverUrl(given, {
    protocol,
    host,
    port: protocol === 'http' ? httpPort : flightPort,
    hasTls: hasTls(config),
  });
}

/** No server has responded. */
export class UnreachableError extends Error {
  /** Whether waiting may help. */
  isTransient = false;
}

export async function unreachable({ url, tls }: Endpoint, setting: string, reason: string): Promise<UnreachableError> {
  const { text, isTransient } = await diagnose({ url, setting, tls, reason });
  return Object.assign(new UnreachableError(`SignalDB at ${url} can't be reached: ${text}`), { isTransient });
}

/** Sends an HTTP request. `setting` is the one that has the URL. @throws UnreachableError, or Error for the status 401 and for a redirect */
export async function send(
  endpoint: Endpoint,
  setting: string,
  path: string,
  init: HttpRequest,
): Promise<HttpResponse> {
  const { url, tenant, credentials, tls } = endpoint;
  const headers = { ...init.headers, ...(tenant && { [tenantHeader]: tenant }) };
  const fetch = clusterFetch(credentials?.key ?? new ClusterKey(), tls);
  const response = await fetch(url + path, { ...init, headers }).catch(async (error: Error) => {
    // A timeout is the cause of an AbortError. The message is empty if several addresses were tried.
    const { message, code } = (error.cause ?? error) as NodeJS.ErrnoException;
    throw await unreachable(endpoint, setting, message || code || error.message);
  });
  if (response.status === 401 && credentials) throw notAuthenticated(credentials);
  const location = response.status >= 300 && response.status < 400 && response.headers.get('location');
  if (location) {
    // Its query may have a secret.
    const { origin, pathname } = URL.parse(location, url) ?? new URL(url);
    throw new Error(`${url} redirects to ${origin}${pathname}; give the final address in the setting ${setting}`);
  }
  return response;
}
