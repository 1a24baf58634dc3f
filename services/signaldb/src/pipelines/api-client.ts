// What the commands of pipelines share: their settings, and the router's HTTP API.
import { clusterFetch } from '@signaldb/cluster';
import { clientConfig, clientTls, credentialsOf, diagnose, notAuthenticated, serverUrl } from '@signaldb/operations';
import { tenantHeader } from '@signaldb/protocol';
import { defineConfig, z } from '@signaldb/runtime';
import { signaldbConfig } from '../config.ts';
import { hasTls } from '../flight-endpoint.ts';

export const apiConfig = defineConfig({
  ...signaldbConfig.shape,
  url: z
    .string()
    .optional()
    .describe('The router’s HTTP address, such as http://host:3200. Default: that of the server’s settings'),
  tenant: z.string().optional().describe('Default: the account’s only tenant, or "default"'),
  ...clientConfig,
});
export type ApiConfig = z.output<typeof apiConfig>;

/** No server has answered. */
export class UnreachableError extends Error {}

export const print = (text: string): void => void process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);

/** The path of a pipeline, or of something that belongs to it. */
export const pathOf = (name: string, rest = ''): string => `/api/pipelines/${encodeURIComponent(name)}${rest}`;

/** Returns the JSON of the answer. The problems of a file are an answer too. @throws Error with cause and remedy */
export async function callApi<T>(config: ApiConfig, method: string, path: string, body?: string): Promise<T> {
  const { host, httpPort: port } = config.router;
  const url = serverUrl(config.url, { protocol: 'http', host, port, hasTls: hasTls(config) });
  const credentials = credentialsOf(config);
  const { tls } = clientTls(config);
  const headers = {
    ...(config.tenant && { [tenantHeader]: config.tenant }),
    ...(body !== undefined && { 'content-type': 'application/yaml' }),
  };
  const init = { method, headers, signal: AbortSignal.timeout(90_000), ...(body !== undefined && { body }) };
  const response = await clusterFetch(credentials.key, tls)(url + path, init).catch(async (error: Error) => {
    const { text } = await diagnose({ url, setting: 'url', tls, reason: ((error.cause ?? error) as Error).message });
    throw new UnreachableError(`SignalDB at ${url} can't be reached: ${text}`);
  });
  if (response.status === 401) throw notAuthenticated(credentials);
  const text = await response.text();
  if (!response.ok && response.status !== 422) throw new Error(text.slice(0, 2000));
  if (response.headers.get('content-type')?.includes('json')) return JSON.parse(text);
  throw new Error(`The server at ${url} is not a router of SignalDB. Set --url; its usual port is 3200.`);
}
