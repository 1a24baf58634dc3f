import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { counted, textTable } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { apiConfig, routerOf } from './api-client.ts';
import { send } from './endpoint.ts';

/** `signaldb sql <statement>`: a client of `POST /api/sql`. */
export const sql = defineCommand({
  name: 'sql',
  parameters: ['<statement>'],
  description: 'runs an SQL statement and prints its rows; "-" reads the statement from standard input',
  config: defineConfig({
    ...apiConfig.shape,
    format: z.enum(['table', 'csv', 'json', 'arrow', 'parquet']).default('table').describe('How rows are printed'),
  }),
  shows: ['tls.caFile', 'dataDir'],
  async run({ config, parameters: [statement = ''] }) {
    const format = config.format === 'table' ? 'json' : config.format;
    const response = await send(routerOf(config), 'url', `/api/sql?format=${format}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ sql: statement === '-' ? await text(process.stdin) : statement }),
    });
    if (!response.ok) throw new Error(escaped(await response.text(), /[^\P{Cc}\n]/gu));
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
    value === null ? 'NULL' : escaped(typeof value === 'string' ? value : JSON.stringify(value));
  const table = textTable(
    columns.map(({ name }) => escaped(name)),
    rows.map((row) => columns.map(({ name }) => cell(row[name]))),
  );
  return `${table}(${counted(rows.length, 'row')})\n`;
}

/** Escapes control characters, with which stored text could command a terminal. */
const escaped = (value: string, controls = /\p{Cc}/gu): string =>
  value.replace(controls, (sign) => (sign === '\n' ? '\\n' : `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`));
