// `npm run bench month`: measures cold queries over 40,000 files of 30 days, in MinIO behind a proxy with S3's latency.
// The first run stores the data in `--dir`, and later runs use it again. A failed query or a wrong result fails the run.
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { minioProgram } from '../tests/interop/conda-tool.ts';
import { minioProcess, startMinio } from '../tests/system/minio.ts';
import { operate } from './month/operate.ts';
import { ask, type Questions, questionsOf, timelessQuestionsOf } from './month/questions.ts';
import { day, hour } from './month/rows.ts';
import { lastDayOf, maintain, storedMonth, withSystem } from './month/stored.ts';
import { cpuOf, peakMemoryOf, untilIdle } from './process-usage.ts';
import { figure, hardware, printTable } from './report.ts';
import { type SlowProxy, startSlowProxy, storeEnvOf } from './slow-proxy.ts';
import { emptyDiskCache, freePorts } from './system.ts';

export async function main(args: string[]): Promise<void> {
  const cacheDir = join(homedir(), '.cache', 'signaldb');
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: {
      dir: text(join(cacheDir, 'month')),
      days: text('30'),
      // At 1,000 traces and 5,000 lines a second.
      traces: text('20000000'),
      lines: text('9000000'),
      latency: text('30'),
      parts: text('maintain,recent,dense,month,operations'),
      // Only the queries whose names match this regular expression.
      only: text(''),
    },
  });
  const dir = resolve(process.env.INIT_CWD ?? '.', values.dir);
  const parts = new Set(values.parts.split(','));
  await using cleanUp = new AsyncDisposableStack();
  const [port] = (await freePorts(1)) as [number];
  const binary = await minioProgram(cacheDir, console.error);
  const minio = minioProcess({ binary, dir: join(dir, 'minio'), port });
  cleanUp.defer(async () => void (await minio.kill('SIGTERM')));
  // MinIO has a process group of its own, so no signal for this one reaches it.
  process.once('exit', () => void minio.kill('SIGTERM'));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));
  await startMinio(minio, port);
  const month = await storedMonth(dir, storeEnvOf(port), {
    days: Number(values.days),
    filesPerHour: { traces: 36, logs: 20 },
    dense: { traces: Number(values.traces), logs: Number(values.lines) },
  });
  if (parts.has('maintain')) await maintain(dir, storeEnvOf(port));

  const proxy = cleanUp.use(await startSlowProxy(port, Number(values.latency)));
  const report = async (title: string, tenant: string, questions: Questions): Promise<void> => {
    const chosen = Object.entries(questions).filter(([name]) => new RegExp(values.only).test(name));
    const rows = await measure(dir, proxy, tenant, Object.fromEntries(chosen));
    console.log(`\n${title}; ${values.latency} ms of latency; ${hardware()}.`);
    printTable(rows);
  };
  const { end, days } = month;
  if (parts.has('recent')) {
    const range = { start: end - 900, end };
    await report('The last 15 minutes of one day', 'day', questionsOf(lastDayOf(month), range));
    await report(`The last 15 minutes of ${days} days`, 'default', questionsOf(month, range));
  }
  if (parts.has('dense'))
    await report(
      'Six hours at the full rate',
      'default',
      questionsOf(month, { start: end - 7 * hour, end: end - hour }),
    );
  if (parts.has('month')) {
    const questions = { ...timelessQuestionsOf(month), ...questionsOf(month, { start: end - days * day, end }) };
    await report(`All ${days} days`, 'default', questions);
  }
  if (parts.has('operations')) {
    await minio.kill('SIGTERM');
    printTable(await operate({ dir, month, binary, latencyMs: Number(values.latency), only: new RegExp(values.only) }));
  }
}

/** Each query follows a start of its own, with an empty cache. */
async function measure(dir: string, proxy: SlowProxy, tenant: string, questions: Questions): Promise<string[][]> {
  const rows = [['query', 'ms', 'CPU ms', 'requests', 'in sequence', 'MB', 'peak MiB', 'requests of the start']];
  const paths = new RegExp(`/warehouse/${tenant}/`);
  for (const [name, question] of Object.entries(questions)) {
    await emptyDiskCache(join(dir, 'data'));
    proxy.take();
    await withSystem(dir, proxy.env, async (system) => {
      await untilIdle(system);
      const start = proxy.take(paths);
      const cpuBefore = cpuOf(system.pid).total;
      const ms = await ask(system.tempoUrl, tenant, question).then(figure, (error: Error) => {
        console.log(`${name}: ${error.message}`);
        process.exitCode = 1;
        return 'failed';
      });
      const { requests, depth, bytes } = proxy.take(paths);
      const sizes = [bytes / 1e6, peakMemoryOf(system.pid) / 2 ** 20].map(figure);
      const cpuMs = figure(1000 * (cpuOf(system.pid).total - cpuBefore));
      rows.push([name, ms, cpuMs, `${requests}`, `${depth}`, ...sizes, `${start.requests}`]);
      console.error(rows.at(-1)!.join(' | '));
    });
  }
  return rows;
}
