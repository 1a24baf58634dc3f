import { isIP } from 'node:net';
import { z } from 'zod';
import { defineConfig, host, hostName, path, port } from './define.ts';
import { memoryConfig } from './memory.ts';

/**
 * Sections that several services have. They have the same names everywhere, so that services can share a configuration
 * file.
 */
const logConfig = defineConfig({
  level: z
    .enum(['auto', 'trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'])
    .default('auto')
    .describe('Lowest level that is logged. auto means warn on a terminal, info elsewhere'),
  format: z
    .enum(['auto', 'json', 'text'])
    .default('auto')
    .describe('Format of log lines. auto means text on a terminal, JSON elsewhere'),
}).describe('Logs, on standard error.');

const opsConfig = defineConfig({
  host: host().describe('Address that serves metrics and health'),
  port: port().default(9464).describe('Port of /metrics, /healthz and /readyz'),
}).describe('Metrics and health over HTTP.');

export const tlsConfig = defineConfig({
  certFile: path().optional().describe('Certificate chain (PEM). Together with keyFile it turns TLS on'),
  keyFile: path().optional().describe('Private key (PEM)'),
  clientCaFile: path()
    .optional()
    .describe('Authorities (PEM). If set, clients must present a certificate that one of them has signed'),
  caFile: path()
    .optional()
    .describe(
      'Authorities that signed the certificates of the other services (PEM), if the system doesn’t know them. Needs certFile',
    ),
}).describe(
  'TLS of all listeners but `ops`, and of connections to other services. Changed files are used without a restart.',
);

export const authConfig = defineConfig({
  file: path()
    .optional()
    .describe(
      'Authentication file with users, tokens and their permissions (YAML or JSON). Without it, everyone who can connect can read and write everything',
    ),
  clusterKey: z
    .string()
    .min(32)
    // Every service must derive the same bytes from it, whatever its version.
    .meta({ secret: true, exact: true })
    .optional()
    .describe(
      'Secret that all services of the cluster share, 32 characters or more. Required with auth.file, except in the single process; without authentication flowctl creates one',
    ),
  allowedHosts: z
    .array(
      z
        .string()
        .regex(
          /^[\w*.-]+(:\d+)?$/,
          'expected a name such as traces.example.org or *.example.org, without http:// and path',
        ),
    )
    .optional()
    .describe(
      'Further names under which HTTP clients reach ports on a loopback address without authentication, such as traces.example.org or *.example.org; * for any. IP addresses, localhost and host.docker.internal always work',
    ),
  auditTenant: z
    .string()
    .regex(/^[\w-][\w.-]{0,63}$/, 'expected the name of a tenant, such as audit')
    .refine((name) => name !== 'set-aside' && name !== 'dropped', 'this name is reserved; choose another tenant')
    .optional()
    .describe('Tenant whose logs get the audit records. Without it, they are only in the log output'),
  bearerLifetimeMs: z
    .number()
    .int()
    .positive()
    .default(12 * 3_600_000)
    .describe('How long the token that a user gets for a password is valid'),
}).describe('Authentication. See docs/operate/authentication.md.');

export type AuthConfig = z.output<typeof authConfig>;

export const controlPlaneConfig = defineConfig({
  address: z
    .string()
    .default('grpc://127.0.0.1:8080')
    .describe('gRPC address of flowctl. Several addresses, separated by commas, are tried in turn'),
  catalogUri: z
    .string()
    .default('http://127.0.0.1:8181')
    .describe('Iceberg REST catalog of flowctl. Several addresses, separated by commas, are tried in turn'),
  advertisedIp: z
    .string()
    .refine((text) => isIP(text) !== 0, 'must be an IP address')
    .optional()
    .describe(
      'IP address that this service registers with the name of its advertised host. Other services then connect without DNS, and still check the name in its certificate',
    ),
}).describe('The control plane, through which services find each other.');

/** The settings that every service has. */
export const commonConfig = {
  listenHost: hostName()
    .optional()
    .describe(
      'Address that all ports listen on, except those of sections with a host of their own. Default: with auth.file all addresses (0.0.0.0), otherwise only this machine (127.0.0.1)',
    ),
  log: logConfig,
  memory: memoryConfig,
  ops: opsConfig,
};
