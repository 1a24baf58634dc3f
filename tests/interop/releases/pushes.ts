// Loki's push and remote write, and a pipeline with a rollup that reads the pushed lines.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { pipelineClient, pipelineFile } from '../../system/pipeline-client.ts';
import { connectPrometheus } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';

type Ports = Readonly<Record<'otlp' | 'tempo', number>>;

const originOf = (port: number) => `http://127.0.0.1:${port}`;
const prometheusOf = ({ otlp, tempo }: Ports) => connectPrometheus(originOf(otlp), `${originOf(tempo)}/prometheus`);

const pipeline = pipelineFile('lines', {
  sources: [{ id: 'logs', type: 'table', config: { table: 'logs', from: 'beginning' } }],
  processors: [
    {
      id: 'counts',
      type: 'rollup',
      inputs: ['logs'],
      // `time` is numeric, so version 0.2 gives the table another primary key than later ones, which have to keep it.
      config: { table: 'counts', time: 'time', every: '1h', by: ['body', 'time'], aggregates: { n: 'count(*)' } },
    },
  ],
  sinks: [{ id: 'copy', type: 'table', inputs: ['logs'], config: { table: 'copied' } }],
});

/** Sends a line and a sample that are named after the round. The first round waits for the pipeline's first commit. */
export async function sendPushes(ports: Ports, round: string): Promise<void> {
  const body = JSON.stringify({ streams: [{ stream: { job: 'push' }, values: [[`${Date.now()}000000`, round]] }] });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${originOf(ports.otlp)}/loki/api/v1/push`, { method: 'POST', headers, body });
  assert.equal(response.status, 204);
  await prometheusOf(ports).write([{ labels: { __name__: 'written', round }, samples: [[Date.now(), 1]] }]);
  if (round !== 'a') return;
  await pipelineClient(originOf(ports.tempo)).start('lines', pipeline);
  await untilDerived(ports, [round]);
}

/** Checks that LogQL, PromQL and the pipeline's tables have each round once. */
export async function checkPushes(ports: Ports, rounds: readonly string[]): Promise<void> {
  const query = new URLSearchParams({ query: '{job="push"}', direction: 'forward' });
  const response = await fetch(`${originOf(ports.tempo)}/loki/api/v1/query_range?${query}`);
  const { data } = (await response.json()) as { data: { result: { values: string[][] }[] } };
  assert.deepEqual(
    data.result.flatMap(({ values }) => values.map(([, line]) => line)),
    rounds,
  );
  const samples = await prometheusOf(ports).ask('query', { query: 'sum(sum_over_time(written[1h]))' });
  assert.equal(samples.data.result[0].value[1], String(rounds.length));
  await untilDerived(ports, rounds);
}

async function untilDerived(ports: Ports, rounds: readonly string[]): Promise<void> {
  const { sql } = pipelineClient(originOf(ports.tempo));
  const expected = rounds.map((body) => ({ body, n: 1 }));
  for (const query of ['SELECT body, count(*) AS n FROM copied GROUP BY 1', 'SELECT body, n FROM counts'])
    await until(
      () => sql(`${query} ORDER BY 1`).catch((error: Error) => error.message),
      (rows) => isDeepStrictEqual(rows, expected),
    );
}
