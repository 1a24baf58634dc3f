import { createWriteStream } from 'node:fs';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { clientConfig, clientTls, counted, credentialsOf } from '@signaldb/operations';
import {
  FileMemory,
  type LoadProgress,
  LoadTarget,
  listInputs,
  loadFiles,
  temporaryFile,
} from '@signaldb/pipeline-steps/load';
import { loadOptions } from '@signaldb/pipeline-steps/load-options';
import { callerDir, defineCommand, defineConfig, MemoryBudget, z } from '@signaldb/runtime';
import { addressConfig } from './address-config.ts';
import { flightUrlSetting, routerUrl } from './endpoint.ts';
import { explainFlightError, openFlight } from './flight-endpoint.ts';

/** `signaldb load <table> <file>...`: reads files on this machine, and streams their rows over Flight. */
export const load = defineCommand({
  name: 'load',
  parameters: ['<table>', '<file>...'],
  description: 'loads CSV, JSON, Parquet and Arrow files, directories or "-" into a table',
  config: defineConfig({
    ...addressConfig.shape,
    ...loadOptions.shape,
    flightUrl: flightUrlSetting,
    tenant: z.string().optional().describe('Default: the account’s only tenant, or "default"'),
    ...clientConfig,
  }),
  shows: ['tls.caFile', 'dataDir'],
  async run({ config, parameters: [table = '', ...paths] }) {
    const url = routerUrl('grpc', config.flightUrl, config);
    const endpoint = { url, tenant: config.tenant, credentials: credentialsOf(config), ...clientTls(config) };
    const memory = new FileMemory(new MemoryBudget({ services: ['runner'] }));
    const status = new StatusLine();
    await using flight = openFlight(endpoint);
    // Its types and its hash are needed before its first row is sent, so standard input is saved first.
    await using stdin = paths.includes('-') ? await temporaryFile('stdin') : undefined;
    try {
      const files = await listInputs(
        paths.filter((path) => path !== '-'),
        callerDir(),
        config.format,
      );
      if (stdin) {
        await pipeline(process.stdin, createWriteStream(stdin.path));
        files.push(...(await listInputs(['stdin'], dirname(stdin.path), config.format ?? 'csv')));
      }
      const target = new LoadTarget(flight, table, { sql: createFlightSqlClient(flight) });
      const { action, rows, badRows, knownFiles } = await loadFiles({
        target,
        files,
        options: config,
        memory,
        onProgress: (progress) => status.update(progress),
        onNote: (note) => status.say(note),
      });
      status.clear();
      for (const name of knownFiles) status.say(`${name} is in the table already. To load it once more, add --again`);
      const skipped = badRows > 0 ? `, and skipped ${counted(badRows, 'bad row')}` : '';
      const read = counted(files.length - knownFiles.length, 'file');
      process.stdout.write(`${target.name}: ${action}, with ${counted(rows, 'row')} from ${read}${skipped}\n`);
    } catch (cause) {
      status.clear();
      const { message } = (await explainFlightError(cause, endpoint)) as Error;
      throw new Error(printable(message).replace(/\bconfig\.([a-z_]+)/g, (_, key) => `--${key.replaceAll('_', '-')}`));
    } finally {
      await memory.close();
    }
  },
});

/** Messages quote the files, whose control characters could command a terminal. */
const printable = (text: string): string => text.replace(/[^\P{Cc}\n]/gu, '\ufffd');

/** Writes to standard error. Progress is shown in place on a terminal, and otherwise every few seconds. */
class StatusLine {
  #shownAtMs = performance.now();

  update({ step, file, rows, done }: LoadProgress): void {
    const { isTTY } = process.stderr;
    if (performance.now() - this.#shownAtMs < (isTTY ? 200 : 5000)) return;
    this.#shownAtMs = performance.now();
    this.clear();
    const line = printable(`${step} ${Math.floor(100 * done)}%  ${counted(rows, 'row')}  ${file}`);
    process.stderr.write(isTTY ? line.slice(0, process.stderr.columns - 1) : `${line}\n`);
  }

  say(message: string): void {
    this.clear();
    process.stderr.write(`${printable(message)}\n`);
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write('\r\x1b[K');
  }
}
