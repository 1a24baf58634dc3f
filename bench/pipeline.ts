// `npm run bench pipeline [-- --rows 10000000 --batches]`: a filter from table to table that keeps a tenth. Measures the CPU time and
// the memory of a backfill, of the server and its SQL process together, and then how soon new rows reach the sink.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { pipelineClient, pipelineFile } from '../tests/system/pipeline-client.ts';
import { committed, pause, type System, startSystem } from './kit/system.ts';
import { cpuOf } from './process-usage.ts';

const commitIntervalMs = 5000;
const rowsOfInsert = 1_000_000;

/** Rows of 50 bytes: three numbers of 8 bytes, and a text of 26. */
const insert = (first: number, count: number): string =>
  `INSERT INTO events SELECT range, TIMESTAMP '2026-01-01' + to_milliseconds(range), hash(range) % 100000 / 100,
     'user-' || left(md5((range % 50000)::VARCHAR), 21) FROM range(${first}, ${first + count})`;

/** With a batch size of its own, the filter doesn't run on the files, and all rows travel to it as to any other step. */
const fileOf = (inBatches: boolean) =>
  pipelineFile('bench', {
    sources: [{ id: 'events', type: 'table', config: { table: 'events', from: 'beginning' } }],
    processors: [
      {
        id: 'tenth',
        type: 'sql',
        inputs: ['events'],
        config: { query: 'FROM input WHERE id % 10 = 0', ...(inBatches && { arrow: { batch_size: 200_000 } }) },
      },
    ],
    sinks: [{ id: 'kept', type: 'table', inputs: ['tenth'], config: { table: 'kept' } }],
  });

export async function main(args: string[]): Promise<void> {
  const options = {
    rows: { type: 'string', default: '10000000' },
    probes: { type: 'string', default: '5' },
    batches: { type: 'boolean', default: false },
  } as const;
  const { values } = parseArgs({ args, options });
  const rows = Math.ceil(Number(values.rows) / 10) * 10;
  let system = await startSystem({ env: { SIGNALDB_WRITER_COMMIT_INTERVAL_MS: String(commitIntervalMs) } });
  try {
    const filling = pipelineClient(system.tempoUrl);
    await filling.sql('CREATE TABLE events (id BIGINT, seen_at TIMESTAMP, amount DOUBLE, name VARCHAR)');
    for (let first = 0; first < rows; first += rowsOfInsert)
      await filling.sql(insert(first, Math.min(rowsOfInsert, rows - first)));
    system = await system.restart(); // It commits everything, and leaves no garbage of the inserts.
    await backfill(system, rows, fileOf(values.batches));
    await latency(system, rows, Number(values.probes));
  } finally {
    await system.stop();
  }
}

/** The server and its SQL processes. */
function processesOf({ pid }: System): number[] {
  return [pid, ...readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number)];
}

const total = (system: System, of: (pid: number) => number): number =>
  processesOf(system).reduce((sum, pid) => sum + of(pid), 0);
const cpuSeconds = (system: System) => total(system, (pid) => cpuOf(pid).total);
const mebibytes = (system: System) =>
  total(system, (pid) => Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024);

async function backfill(system: System, rows: number, file: string): Promise<void> {
  const client = pipelineClient(system.tempoUrl);
  await client.sql('SELECT 1'); // Starts the SQL process.
  const [cpuBefore, began] = [cpuSeconds(system), performance.now()];
  await client.json('PUT', 'pipelines/bench', file);
  const peaks = [0, 0, 0, 0];
  for (let hasLag = true; hasLag; await pause(500)) {
    const { steps, lagSeconds, round } = await client.json<{
      steps: { rowsOut: number }[];
      lagSeconds: number;
      round: number;
    }>('GET', 'pipelines/bench');
    const quarter = Math.min(3, Math.floor((4 * steps[0]!.rowsOut) / rows));
    peaks[quarter] = Math.max(peaks[quarter]!, mebibytes(system));
    hasLag = round < 2 || lagSeconds > 0;
  }
  const [cpu, seconds] = [cpuSeconds(system) - cpuBefore, (performance.now() - began) / 1000];
  const kept = (await committed(system, 'kept')).rows;
  if (kept !== rows / 10) throw new Error(`the sink has ${kept} rows instead of ${rows / 10}`);
  console.log(
    `backfill of ${rows} rows: ${cpu.toFixed(1)} CPU-seconds, ${Math.round(rows / cpu)} rows per CPU-second, ${seconds.toFixed(1)} s`,
  );
  console.log(`most memory in each quarter of it: ${peaks.map((peak) => Math.round(peak)).join(', ')} MiB`);
}

async function latency(system: System, rows: number, probes: number): Promise<void> {
  const client = pipelineClient(system.tempoUrl);
  const reached = async (table: string, count: number) => {
    while ((await committed(system, table)).rows < count) await pause(25);
    return performance.now();
  };
  for (let probe = 0; probe < probes; probe++) {
    await client.sql(insert(rows + 10 * probe, 1));
    const began = performance.now();
    const inSource = await reached('events', rows + probe + 1);
    const inSink = await reached('kept', rows / 10 + probe + 1);
    console.log(
      `a new row: committed after ${Math.round(inSource - began)} ms, in the sink ${Math.round(inSink - inSource)} ms later (commit interval: ${commitIntervalMs} ms)`,
    );
  }
}
