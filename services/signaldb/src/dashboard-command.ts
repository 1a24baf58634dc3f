import { spawn } from 'node:child_process';
import { print } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { apiConfig } from './api-client.ts';
import { routerUrl } from './endpoint.ts';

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
    const url = `${routerUrl('http', config.url, config)}/`;
    print(`The console is at ${url}`);
    if (!config.open) return;
    // On a machine without a browser, the address is the answer.
    spawn(openers[process.platform] ?? 'xdg-open', [url], { stdio: 'ignore', detached: true })
      .on('error', () => {})
      .unref();
  },
});
