import { spawn } from 'node:child_process';
import { serverUrl } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { hasTls } from './flight-endpoint.ts';
import { apiConfig, print } from './pipelines/api-client.ts';

const openers: Readonly<Record<string, string>> = { darwin: 'open', win32: 'explorer' };

export const dashboard = defineCommand({
  name: 'dashboard',
  description: 'opens the console of a running SignalDB in a browser',
  config: defineConfig({
    ...apiConfig.shape,
    open: z.boolean().default(true).describe('Start a browser. --no-open only prints the address'),
  }),
  shows: [],
  async run({ config }) {
    const { host, httpPort: port } = config.router;
    const url = `${serverUrl(config.url, { protocol: 'http', host, port, hasTls: hasTls(config) })}/`;
    print(`The console is at ${url}`);
    if (!config.open) return;
    // On a machine without a browser, the address is the answer.
    spawn(openers[process.platform] ?? 'xdg-open', [url], { stdio: 'ignore', detached: true })
      .on('error', () => {})
      .unref();
  },
});
