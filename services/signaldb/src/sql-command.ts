import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { clusterFetch } from '@signaldb/cluster';
import {
  clientConfig,
  clientTls,
  credentialsOf,
  diagnose,
  notAuthenticated,
  serverUrl,
  textTable,
} from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { signaldbConfig } from './config.ts';
import { hasTls } from './flight-endpoint.ts';

/** `signaldb sql <statement>`: a client of `POST /api/sql`. */
export const sql = defineCommand({
  name: 'sql',
  parameters: ['<statement>'],
  description: 'runs an SQL statement and prints its rows; "-" reads the statement from standard input',
  config: defineConfig({
    ...signaldbConfig.shape,
    url: z
      .string()
      .optional()
      .describe('The router’s HTTP API, such as http://host:3200. Default: that of the server’s settings'),
    tenant: z.string().optional().describe('Tenant of the tables. Default: the account’s only tenant, or "default"'),
    format: z.enum(['table', 'csv', 'json', 'arrow', 'parquet']).default('table').describe('How rows are printed'),
    ...clientConfig,
  }),
  shows: ['tls.caFile', 'dataDir'],
  async run({ config, parameters: [statement = ''] }) {
    const { host, httpPort: port } = config.router;
    const url = serverUrl(config.url, { protocol: 'http', hasTls: hasTls(config), host, port });
    const credentials = credentialsOf(config);
    const { tls } = clientTls(config);
    const format = config.format === 'table' ? 'json' : config.format;
    const response = await clusterFetch(credentials.key, tls)(`${url}/api/sql?format=${format}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(config.tenant && { 'x-scope-orgid': config.tenant }) },
      body: JSON.stringify({ sql: statement === '-' ? await text(process.stdin) : statement }),
    }).catch(async (error) => {
      const { message, code } = error.cause ?? error;
      const found = await diagnose({ url, setting: 'url', tls, reason: message || code });
      throw new Error(`${url} can't be reached: ${found.text}`);
    });
    if (response.status === 401) throw notAuthenticated(credentials);
    if (!response.ok) throw new Error(printable(await response.text(), /[^\P{Cc}\n]/gu));
    try {
      if (config.format === 'table') process.stdout.write(tableOf(await response.text()));
      else await pipeline(response.body!, process.stdout, { end: false });
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'EPIPE') return;
      throw new Error('The response ended before its last row. The log output of the router may say why.', { cause });
    }
  },
});

function tableOf(json: string): string {
  // Numbers keep their digits, because a 64-bit integer doesn't fit a JavaScript number.
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
  const exact = (_: string, value: unknown, context?: { source: string }) =>
    typeof value === 'number' ? rawJSON(context!.source) : value;
  const { columns, rows } = JSON.parse(json, exact) as { columns: { name: string }[]; rows: Record<string, unknown>[] };
  const cell = (value: unknown) =>
    value === null ? 'NULL' : printable(typeof value === 'string' ? value : JSON.stringify(value));
  const table = textTable(
    columns.map(({ name }) => printable(name)),
    rows.map((row) => columns.map(({ name }) => cell(row[name]))),
  );
  return `${table}(${rows.length} ${rows.length === 1 ? 'row' : 'rows'})\n`;
}

/** Escapes control characters, with which stored text could command a terminal. */
const printable = (value: string, controls = /\p{Cc}/gu): string =>
  value.replace(controls, (sign) => (sign === '\n' ? '\\n' : `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`));
