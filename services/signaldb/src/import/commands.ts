import { hash } from 'node:crypto';
import { join } from 'node:path';
import { type Command, callerDir, defineCommand } from '@signaldb/runtime';
import { lokiSource } from './loki.ts';
import { Progress } from './progress.ts';
import { prometheusSource } from './prometheus.ts';
import { runImport } from './run-import.ts';
import { importConfig, openSource, openTarget, parseTimeFlag } from './settings.ts';
import { tempoSource } from './tempo.ts';

const sources = [
  [
    'Prometheus',
    'copies samples from Prometheus or VictoriaMetrics, or from another server with remote read',
    prometheusSource,
  ],
  ['Loki', 'copies log lines from Loki', lokiSource],
  ['Tempo', 'copies traces from Tempo', tempoSource],
] as const;

/** `signaldb import prometheus|loki|tempo <url>`: docs/send/import.md. */
export const importCommands: readonly Command[] = sources.map(([name, description, createSource]) =>
  defineCommand({
    name: `import ${name.toLowerCase()}`,
    parameters: ['<url>'],
    description,
    config: importConfig,
    shows: ['tls.caFile', 'dataDir'],
    async run({ config, parameters: [url = ''] }) {
      const { start, end = 'now', match, sourceTenant, tenant = sourceTenant, dryRun } = config;
      const nowMs = Date.now();
      const startMs = start === undefined ? undefined : parseTimeFlag('--start', start, nowMs);
      const endMs = Math.min(nowMs, parseTimeFlag('--end', end, nowMs));
      const progress = new Progress(process.stdout);
      const warn = (message: string) => progress.say(message);
      const from = openSource(name, url, config, warn);
      const to = openTarget({ ...config, tenant }, warn);
      // Tempo's usual port is also SignalDB's.
      if (from.url === to.url && sourceTenant === tenant)
        throw new Error(`The source and SignalDB are both at ${to.url}. Name SignalDB with --url.`);
      const source = createSource(from, to, match);
      const id = hash(
        'sha256',
        JSON.stringify([name, from.url, sourceTenant, to.url, tenant, start, end, match]),
      ).slice(0, 12);
      const stateFile = config.stateFile ?? join(callerDir(), `signaldb-import-${id}.json`);
      progress.say(
        `${dryRun ? 'Comparing' : 'Importing'} ${source.noun}: ${from.url} → ${to.url}${tenant ? `, tenant ${tenant}` : ''}.`,
      );
      const isSelection = match !== undefined;
      await runImport({ ...config, source, target: to, startMs, endMs, isSelection, stateFile, id, progress });
    },
  }),
);
