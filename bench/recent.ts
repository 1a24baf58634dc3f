// `npm run bench recent [-- --rounds 200 --spans 400000]`: how long a query takes to open the table of spans and to read those that were
// acknowledged just before, when nothing else happens and during ingest at full rate. Without the router and the search itself.
import { parseArgs } from 'node:util';
import { readBatches } from '../services/querier/src/files/read-batches.ts';
import { Outcome } from '../services/querier/src/query/outcome.ts';
import { pause } from './kit/system.ts';
import { startLoad } from './load.ts';
import { type OpenReader, openReader } from './open-reader.ts';
import { makeTraceRequests } from './spans.ts';

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { rounds: { type: 'string', default: '200' }, spans: { type: 'string', default: '400000' } },
  });
  const services = await openReader();
  try {
    await idle(services, Number(values.rounds));
    for (const batches of [true, false]) await loaded(services, Number(values.spans), batches);
  } finally {
    await services.close();
  }
}

async function idle(services: OpenReader, rounds: number): Promise<void> {
  const timesMs: number[] = [];
  const startTimeNs = BigInt(Date.now() - 60_000) * 1_000_000n;
  for (const body of makeTraceRequests({ requests: rounds, spansPerRequest: 20, seed: 2, startTimeNs })) {
    const headers = { 'content-type': 'application/x-protobuf' };
    const answer = await fetch(`${services.otlpHttpUrl}/v1/traces`, { method: 'POST', headers, body });
    await answer.arrayBuffer();
    timesMs.push(await read(services, true));
    await pause(20);
  }
  print('idle, rows in memory', timesMs);
}

async function loaded(services: OpenReader, spans: number, batches: boolean): Promise<void> {
  const load = await startLoad({
    url: services.otlpGrpcUrl,
    requests: spans / 500,
    spansPerRequest: 500,
    concurrency: 32,
    seed: batches ? 3 : 4,
    startTimeMs: Date.now() - 600_000,
  });
  let isSending = true;
  const sent = load.run().finally(() => (isSending = false));
  const timesMs: number[] = [];
  while (isSending) {
    timesMs.push(await read(services, batches));
    await pause(20);
  }
  await sent;
  print(`during ingest, ${batches ? 'rows in memory' : 'files cut for each query'}`, timesMs);
}

/** Milliseconds to open the table and to read two columns of what is in memory. */
async function read({ reader, peers }: OpenReader, batches: boolean): Promise<number> {
  const began = performance.now();
  const request = { tenant: 'default', tables: ['traces'], times: {}, batches };
  await reader.use([request], new Outcome(), ([open]) =>
    readBatches(peers, open!.tables.get('traces')!.files, { columns: ['trace_id', 'name'] }),
  );
  return performance.now() - began;
}

function print(what: string, timesMs: number[]): void {
  timesMs.sort((a, b) => a - b);
  const at = (share: number) => timesMs[Math.floor((timesMs.length - 1) * share)]!.toFixed(1).padStart(7);
  console.log(
    `${what.padEnd(40)} ${String(timesMs.length).padStart(5)} queries   p50 ${at(0.5)} ms   p90 ${at(0.9)} ms   max ${at(1)} ms`,
  );
}
