// The flags of `signaldb import`, and the two servers that they name.
import { unescape as unescapeUrl } from 'node:querystring';
import { ClusterKey, clusterFetch } from '@signaldb/cluster';
import { notAuthenticated } from '@signaldb/operations';
import { tenantHeader } from '@signaldb/protocol';
import { parseDurationNs, parseTime } from '@signaldb/query-kit/time';
import { defineConfig, path, readAuthorities, secret, z } from '@signaldb/runtime';
import { type ApiConfig, apiConfig, routerOf } from '../api-client.ts';
import { Server } from './server.ts';

const timeForms = 'a time such as 2026-01-31 or 2026-01-31T12:00:00Z, Unix time in seconds, or an age such as 30d';

/** The flags for the server that a command reads from. */
export const sourceConfig = defineConfig({
  sourceTenant: z.string().optional().describe('Tenant of the source, sent as X-Scope-OrgID'),
  sourceUser: z.string().optional().describe('User for the source’s basic authentication'),
  sourcePassword: secret()
    .optional()
    .describe('That user’s password. Also SIGNALDB_SOURCE_PASSWORD or --source-password-file FILE'),
  sourceToken: secret()
    .optional()
    .describe('Bearer token for the source. Also SIGNALDB_SOURCE_TOKEN or --source-token-file FILE'),
  sourceCaFile: path()
    .optional()
    .describe('Authorities that signed the source’s certificate (PEM), if the system doesn’t know them'),
  sourceLoadPercent: z
    .number()
    .min(1)
    .max(100)
    .default(50)
    .describe('Share of the time in which the source may be working on the command’s requests'),
});

export const importConfig = defineConfig({
  start: z
    .string()
    .optional()
    .describe(`Start of the time range: ${timeForms}. Default for Prometheus: its oldest sample`),
  end: z.string().optional().describe('End of the time range, which is not included. Default: now'),
  match: z
    .string()
    .optional()
    .describe('Imports only what this series selector, stream selector or TraceQL query matches'),
  dryRun: z.boolean().default(false).describe('Only compares: writes nothing, and fails if SignalDB lacks something'),
  ...sourceConfig.shape,
  rowsPerSecondMax: z
    .number()
    .positive()
    .optional()
    .describe('Most samples, lines or spans that are written in a second. Default: no limit'),
  stateFile: path()
    .optional()
    .describe('Where the import notes its progress. Default: a file in the current directory'),
  ...apiConfig.shape,
  tenant: z
    .string()
    .optional()
    .describe('Tenant that gets the data. Default: --source-tenant, or the account’s only tenant, or "default"'),
});

type SourceConfig = z.output<typeof sourceConfig>;

/** Parses `--start` or `--end` to Unix time in milliseconds. A time without a zone is in UTC. */
export function parseTimeFlag(flag: string, text: string, nowMs: number): number {
  const ageNs = text === 'now' ? 0n : parseDurationNs(text.replace(/^(now)?-/, ''));
  const complete = text
    .replace(/^[\d-]{10}$/, (date) => (date.includes('-') ? `${date}T00:00:00` : date))
    .replace(
      /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:[\d.]+)?$/,
      (_, date, time, seconds = ':00') => `${date}T${time}${seconds}Z`,
    );
  const timeNs = parseTime(complete);
  const ms =
    ageNs === undefined ? timeNs !== undefined && Number(timeNs / 1_000_000n) : nowMs - Number(ageNs / 1_000_000n);
  // Other numbers are an age without a unit, a date without dashes, or Unix time in a smaller unit.
  if (ms !== false && ms >= 1e11 && ms < 1e13) return ms;
  throw new Error(`Invalid ${flag} ${JSON.stringify(text)}: expected ${timeForms}.`);
}

type Warn = (message: string) => void;

/** Connects to the source. Its URL may have credentials, and may end with the path of one of its endpoints. */
export function openSource(name: string, given: string, config: SourceConfig, warn: Warn): Server {
  const parsed = URL.parse(given.includes('://') ? given : `http://${given}`);
  if (!parsed || !/^https?:$/.test(parsed.protocol))
    throw new Error(`The URL of ${name} must have the form http://host:port or https://host/path.`);
  const url =
    parsed.origin +
    parsed.pathname.replace(/(\/loki)?\/api(\/v1(\/(read|query|query_range|push))?|\/search)\/*$|\/+$/, '');
  const user = config.sourceUser ?? unescapeUrl(parsed.username);
  const password = config.sourcePassword ?? unescapeUrl(parsed.password);
  const token = config.sourceToken?.replace(/^Bearer /i, '');
  if (token && (user || password))
    throw new Error('Give the source either a token or a user with a password, not both.');
  const basic =
    (user || password) &&
    Buffer.from(user.includes(':') && !password ? user : `${user}:${password}`).toString('base64');
  const authorization = token ? `Bearer ${token}` : basic && `Basic ${basic}`;
  const headers = {
    ...(authorization && { authorization }),
    ...(config.sourceTenant && { [tenantHeader]: config.sourceTenant }),
  };
  checkHeaders(headers);
  const advice = (status: number) => {
    if ([401, 403].includes(status))
      return 'Check --source-tenant, and --source-token or --source-user with --source-password.';
    const isElsewhere = status < 400 || [404, 405].includes(status);
    return isElsewhere
      ? `Check the URL: it is that of Grafana’s data source for ${name}. --source-ca-file names your own authority for TLS.`
      : '';
  };
  // This key is empty, so that SignalDB's credentials never reach the source.
  const fetch = clusterFetch(
    new ClusterKey(),
    config.sourceCaFile ? { ca: readAuthorities(config.sourceCaFile) } : undefined,
  );
  return new Server({ name, url, fetch, headers, advice, loadPercent: config.sourceLoadPercent, warn });
}

/** Connects to SignalDB. */
export function openTarget(config: ApiConfig, warn: Warn): Server {
  const { url, tenant, credentials, tls } = routerOf(config);
  const headers = { ...(tenant && { [tenantHeader]: tenant }) };
  checkHeaders(headers);
  const advice = (status: number) => {
    if (status === 401) return notAuthenticated(credentials).message;
    return status < 400 || status === 404
      ? '--url has to name the router of this version of SignalDB; its usual port is 3200.'
      : '';
  };
  const fetch = clusterFetch(credentials.key, tls);
  return new Server({ name: 'SignalDB', url, fetch, headers, advice, warn });
}

/** Otherwise, the request would fail as if the server couldn't be reached. */
function checkHeaders(headers: Readonly<Record<string, string>>): void {
  if (Object.values(headers).some((value) => !/^[\x20-\x7e]*$/.test(value)))
    throw new Error('A token or a tenant has a line break or a character that is not ASCII.');
}
