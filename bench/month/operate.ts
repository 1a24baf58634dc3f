// Measures the operations on a month of 40,000 mostly tiny files in MinIO. They change or copy all files, which the
// copies of the real hour are too large for.
import { execFile } from 'node:child_process';
import { cp, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { minioProcess, startMinio } from '../../tests/system/minio.ts';
import { emptyDiskCache } from '../kit/system.ts';
import { cpuOf, peakMemoryOf, untilIdle } from '../process-usage.ts';
import { figure } from '../report.ts';
import { type SlowProxy, startSlowProxy, storeEnvOf } from '../slow-proxy.ts';
import { type Operation, operations, type Place } from './operations.ts';
import type { Month } from './rows.ts';
import { maintain, storedMonth, withSystem } from './stored.ts';

export interface OperateOptions {
  /** The directory of the month, which stays as it is. */
  readonly dir: string;
  readonly sizes: Omit<Month, 'end'>;
  /** MinIO's program. */
  readonly binary: string;
  readonly latencyMs: number;
  readonly only: RegExp;
}

/** Returns its port. */
async function runMinio(binary: string, dir: string, cleanUp: AsyncDisposableStack): Promise<number> {
  const [port] = (await freePorts(1)) as [number];
  const minio = minioProcess({ binary, dir: join(dir, 'minio'), port });
  cleanUp.defer(async () => void (await minio.kill('SIGTERM')));
  // MinIO has a process group of its own, so no signal for this one reaches it.
  process.once('exit', () => void minio.kill('SIGTERM'));
  await startMinio(minio, port);
  return port;
}

async function prepare({ dir, binary, sizes }: OperateOptions): Promise<Month> {
  await using cleanUp = new AsyncDisposableStack();
  const store = storeEnvOf(await runMinio(binary, dir, cleanUp));
  const month = await storedMonth(dir, store, sizes);
  await maintain(dir, store);
  return month;
}

/** Returns a table. Each operation follows a start of its own, with an empty cache. */
export async function operate(options: OperateOptions): Promise<string[][]> {
  const { dir: original, binary, latencyMs, only } = options;
  const month = await prepare(options);
  await using cleanUp = new AsyncDisposableStack();
  const dir = join(original, 'copy');
  const deleteCopy = (): Promise<unknown> => promisify(execFile)('rm', ['-rf', dir]);
  await deleteCopy();
  await mkdir(dir);
  cleanUp.defer(async () => void (await deleteCopy()));
  // MinIO replaces its files instead of changing them, so hard links will do.
  await promisify(execFile)('cp', ['-al', join(original, 'minio'), dir]);
  await rm(join(dir, 'minio', '.minio.sys', 'tmp'), { recursive: true, force: true });
  await cp(join(original, 'data'), join(dir, 'data'), { recursive: true });
  const port = await runMinio(binary, dir, cleanUp);
  const proxy = cleanUp.use(await startSlowProxy(port, latencyMs));
  const rows = [['operation', 's', 'reads', 'MB', 'CPU of the server, s', 'its peak MiB', "the command's"]];
  for (const [name, operation] of Object.entries(operations)) {
    if (!only.test(name)) continue;
    await emptyDiskCache(join(dir, 'data'));
    const figures = await withSystem(dir, proxy.env, (system) => measure(operation, { system, month, dir }, proxy));
    console.error(`${name}: ${figures.join(' | ')}`);
    rows.push([name, ...figures]);
  }
  return rows;
}

async function measure(operation: Operation, place: Omit<Place, 'command'>, proxy: SlowProxy): Promise<string[]> {
  const { system } = place;
  let commandBytes = 0;
  const command = async (...args: string[]): Promise<string> => {
    const running = system.command(...args);
    const watch = setInterval(() => (commandBytes = Math.max(commandBytes, peakMemoryOf(running.child.pid!))), 200);
    running.child.once('exit', () => clearInterval(watch));
    return (await running).stdout;
  };
  await untilIdle(system);
  proxy.take();
  const [beganMs, cpuBefore] = [performance.now(), cpuOf(system.pid).total];
  const seconds = await operation({ ...place, command }).then(
    () => figure((performance.now() - beganMs) / 1000),
    (error: Error) => {
      console.log(error.message);
      process.exitCode = 1;
      return 'failed';
    },
  );
  const { requests, bytes } = proxy.take();
  const memory = [peakMemoryOf(system.pid), commandBytes].map((count) => count / 2 ** 20);
  return [seconds, `${requests}`, ...[bytes / 1e6, cpuOf(system.pid).total - cpuBefore, ...memory].map(figure)];
}
