import { type Credentials, clientConfig, clientTls, credentialsOf } from '@signaldb/operations';
import { defineConfig, z } from '@signaldb/runtime';
import { addressConfig } from './address-config.ts';
import { type Endpoint, routerUrl, send } from './endpoint.ts';

export const apiConfig = defineConfig({
  ...addressConfig.shape,
  url: z
    .string()
    .optional()
    .describe('The router’s HTTP address, such as http://host:3200. Default: that of the server’s settings'),
  tenant: z.string().optional().describe('Default: the account’s only tenant, or "default"'),
  ...clientConfig,
});
export type ApiConfig = z.output<typeof apiConfig>;

export const routerOf = (config: ApiConfig): Endpoint & { readonly credentials: Credentials } => ({
  url: routerUrl('http', config.url, config),
  tenant: config.tenant,
  credentials: credentialsOf(config),
  ...clientTls(config),
});

/** The path of a pipeline, or of something that belongs to it. */
export const pathOf = (name: string, rest = ''): string => `/api/pipelines/${encodeURIComponent(name)}${rest}`;

/** Returns the JSON of the answer. The problems of a file are an answer too. @throws Error with cause and remedy */
export async function callApi<T>(config: ApiConfig, method: string, path: string, body?: string): Promise<T> {
  const router = routerOf(config);
  const content = body !== undefined && { body, headers: { 'content-type': 'application/yaml' } };
  const response = await send(router, 'url', path, { method, signal: AbortSignal.timeout(90_000), ...content });
  const text = await response.text();
  if (!response.ok && response.status !== 422) throw new Error(text.slice(0, 2000));
  if (response.headers.get('content-type')?.includes('json')) return JSON.parse(text);
  throw new Error(`The server at ${router.url} is not a router of SignalDB. Set --url; its usual port is 3200.`);
}
