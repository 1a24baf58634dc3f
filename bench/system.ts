// Runs the single process for a benchmark, in its own folder and on free ports. Benchmarks use it over the network.
import { type ChildProcess, execFile, type PromiseWithChild, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { serverFlags } from '../scripts/server-flags.ts';

const root = join(import.meta.dirname, '..');

export interface System {
  readonly pid: number;
  readonly dir: string;
  readonly otlpGrpcUrl: string;
  readonly otlpHttpUrl: string;
  readonly tempoUrl: string;
  readonly catalogUrl: string;
  readonly opsUrl: string;
  readonly flightLocation: string;
  /** Runs a command of `signaldb` with its settings. */
  command(...args: string[]): PromiseWithChild<{ stdout: string; stderr: string }>;
  /** Restarts it with the same data. Use the returned object from then on. */
  restart(): Promise<System>;
  /** Stops it and keeps its folder. Default: SIGTERM. */
  end(signal?: NodeJS.Signals): Promise<void>;
  /** Stops it and deletes its folder. */
  stop(): Promise<void>;
}

export interface SystemOptions {
  /** The folder for its data. Default: a new one. */
  readonly dir?: string;
  /** An installed checkout whose program runs instead of this one's. */
  readonly checkout?: string;
  /** A command that starts Node.js, such as `taskset -c 0`. */
  readonly launcher?: readonly string[];
  readonly nodeFlags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** Starts the single process and waits until it is ready. If it ends instead, this throws an error with its output. */
export async function startSystem(options: SystemOptions = {}): Promise<System> {
  if (options.dir) return start(options.dir, options);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-'));
  try {
    return await start(dir, options);
  } catch (error) {
    await rm(dir, { recursive: true, force: true });
    throw error;
  }
}

/** What `npm start` runs in the checkout. A profile is taken of the sources, so that it names their files. */
async function programOf({ checkout = root, nodeFlags = [] }: SystemOptions): Promise<string> {
  const compiler = join(checkout, 'scripts', 'compiled-program.ts');
  if (nodeFlags.includes('--cpu-prof') || !existsSync(compiler)) return 'services/signaldb/src/main.ts';
  return (await promisify(execFile)(process.execPath, [compiler])).stdout.trim();
}

async function start(dir: string, options: SystemOptions): Promise<System> {
  const main = await programOf(options);
  const [otlpGrpc, otlpHttp, acceptor, writer, querier, http, flight, controlPlane, catalog, ops] = (await freePorts(
    10,
  )) as [number, number, number, number, number, number, number, number, number, number];
  const [program, ...before] = [...(options.launcher ?? []), process.execPath];
  const env = {
    ...process.env,
    SIGNALDB_DATA_DIR: dir,
    SIGNALDB_LOG_LEVEL: 'warn',
    SIGNALDB_ACCEPTOR_OTLP_GRPC_PORT: String(otlpGrpc),
    SIGNALDB_ACCEPTOR_OTLP_HTTP_PORT: String(otlpHttp),
    SIGNALDB_ACCEPTOR_FLIGHT_PORT: String(acceptor),
    SIGNALDB_WRITER_FLIGHT_PORT: String(writer),
    SIGNALDB_QUERIER_FLIGHT_PORT: String(querier),
    SIGNALDB_ROUTER_HTTP_PORT: String(http),
    SIGNALDB_ROUTER_FLIGHT_PORT: String(flight),
    SIGNALDB_FLOWCTL_GRPC_PORT: String(controlPlane),
    SIGNALDB_FLOWCTL_HTTP_PORT: String(catalog),
    SIGNALDB_OPS_PORT: String(ops),
    ...options.env,
  };
  const child = spawn(program!, [...before, ...serverFlags, ...(options.nodeFlags ?? []), main], {
    cwd: options.checkout ?? root,
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => (output = (output + text).slice(-20_000)));
  const tempoUrl = `http://127.0.0.1:${http}`;
  for (let tries = 0; ; tries++) {
    if (hasEnded(child) || tries > 1800) {
      await ended(child);
      throw new Error(`SignalDB did not become ready:\n${output}`);
    }
    const ready = await fetch(`http://127.0.0.1:${ops}/readyz`).then(
      (r) => r.ok,
      () => false,
    );
    if (ready) break;
    await pause(100);
  }
  return {
    pid: child.pid!,
    dir,
    otlpGrpcUrl: `http://127.0.0.1:${otlpGrpc}`,
    otlpHttpUrl: `http://127.0.0.1:${otlpHttp}`,
    tempoUrl,
    catalogUrl: `http://127.0.0.1:${catalog}`,
    opsUrl: `http://127.0.0.1:${ops}`,
    flightLocation: `grpc://127.0.0.1:${flight}`,
    command: (...args) =>
      promisify(execFile)(process.execPath, [main, ...args], { cwd: options.checkout ?? root, env }),
    async restart() {
      await ended(child);
      return start(dir, options);
    },
    end: (signal) => ended(child, signal),
    async stop() {
      await ended(child);
      await rm(dir, { recursive: true, force: true });
    },
  };
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;

async function ended(child: ChildProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  if (hasEnded(child)) return;
  const exit = new Promise((resolve) => child.once('exit', resolve));
  child.kill(signal);
  await exit;
}

export const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer();
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return server;
    }),
  );
  const ports = servers.map((server) => (server.address() as { port: number }).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** The rows and bytes of a table's current snapshot, according to the Iceberg catalog. */
export async function committed(
  system: Pick<System, 'catalogUrl'>,
  table: string,
  namespace = 'default',
): Promise<{ rows: number; bytes: number; files: number; deletes: number }> {
  const response = await fetch(`${system.catalogUrl}/v1/namespaces/${namespace}/tables/${table}`);
  if (!response.ok) return { rows: 0, bytes: 0, files: 0, deletes: 0 };
  const { metadata } = (await response.json()) as { metadata: Record<string, unknown> };
  const snapshots = (metadata.snapshots ?? []) as { 'snapshot-id': number; summary: Record<string, string> }[];
  const summary = snapshots.find((s) => s['snapshot-id'] === metadata['current-snapshot-id'])?.summary ?? {};
  return {
    rows: Number(summary['total-records'] ?? 0),
    bytes: Number(summary['total-files-size'] ?? 0),
    files: Number(summary['total-data-files'] ?? 0),
    deletes: Number(summary['total-position-deletes'] ?? 0),
  };
}

/** The size of all files in a folder and its subfolders. */
export async function folderBytes(dir: string): Promise<number> {
  let bytes = 0;
  for (const entry of await readdir(dir, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) bytes += (await stat(join(entry.parentPath, entry.name)).catch(() => ({ size: 0 }))).size;
  }
  return bytes;
}

/** Deletes what the querier of a stopped process has cached in its data directory. */
export const emptyDiskCache = (dataDir: string): Promise<void> =>
  rm(join(dataDir, 'querier'), { recursive: true, force: true });
