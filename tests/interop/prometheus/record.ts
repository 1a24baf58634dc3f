// `node tests/interop/prometheus/record.ts PATH_OF_PROMETHEUS` starts that Prometheus, sends it the series of
// packages/query/metric-engine/src/recorded, and writes its responses below the queries there.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { parseRecording, showResponse } from '@signaldb/promql/testing/recording';
import { runScript } from '@signaldb/promql/testing/script';
import { type LoadedSeries, memoryTarget } from '@signaldb/promql/testing/script-target';
import { connectPrometheus, type PrometheusClient } from '../../system/prometheus-client.ts';
import { askQuery, resultOf } from './results.ts';
import { withPrometheus } from './servers.ts';

const directory = new URL('../../../packages/query/metric-engine/src/recorded/', import.meta.url);

/** Prometheus needs the samples in the order of time. */
async function sendSeries(client: PrometheusClient): Promise<void> {
  const all: LoadedSeries[] = [];
  const script = await readFile(new URL('series.promql', directory), 'utf8');
  await runScript(script, () => ({ ...memoryTarget(), load: async (series) => void all.push(...series) }));
  const singles = all.flatMap(({ labels, samples }) => samples.map((sample) => ({ labels, samples: [sample] })));
  const byTime = Map.groupBy(singles, ({ samples }) => samples[0]![0]);
  for (const [, series] of [...byTime].sort(([a], [b]) => a - b)) await client.write(series);
}

async function record(client: PrometheusClient, file: URL): Promise<void> {
  let text = '';
  for (const entry of parseRecording(await readFile(file, 'utf8'))) {
    const response = await askQuery(client, entry.query, entry.when);
    const lines = showResponse(entry, response.errorType ?? resultOf(response));
    text += `${entry.preamble}${entry.command}\n${lines.map((line) => `  ${line}\n`).join('')}`;
  }
  await writeFile(file, text);
}

const [path] = process.argv.slice(2);
if (!path) throw new Error('give the path of the program prometheus, of version 3.16 or later');
await withPrometheus(resolve(path), {}, async (origin) => {
  const client = connectPrometheus(origin, origin);
  await sendSeries(client);
  const names = (await readdir(directory)).filter((name) => name.endsWith('.txt'));
  for (const name of names) await record(client, new URL(name, directory));
  console.log(`recorded ${names.join(', ')}`);
});
