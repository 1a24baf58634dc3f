import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, type WriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { patientQueries } from '../system/until.ts';
import type { Command, Reply, ServerPorts } from './server-messages.ts';

/**
 * Nothing is sent, committed or compacted automatically, because the test decides when. Memory and files are small, so
 * that all limits are reached.
 */
const stillFlags: Readonly<Record<string, string | number>> = {
  'writer-cut-interval-ms': 3_600_000,
  'writer-commit-interval-ms': 3_600_000,
  'writer-maintenance-interval-ms': 0,
  'writer-barrier-interval-ms': 0,
  'writer-snapshot-age-ms-max': 0,
  'writer-snapshots-min': 1,
  'writer-delete-grace-ms': 0,
  'writer-hot-file-grace-ms': 0,
  'writer-compact-files-min': 2,
  'acceptor-batch-age-ms-max': 10,
  'ops-port': 0,
  'log-level': 'warn',
  'log-format': 'json',
};
const hostFlags = ['ops', 'acceptor', 'writer', 'querier', 'router', 'flowctl'].map(
  (part) => `--${part}-host=127.0.0.1`,
);
const portFlags = [
  ...['acceptor-otlp-grpc', 'acceptor-otlp-http', 'acceptor-flight', 'writer-flight', 'querier-flight'],
  ...['router-http', 'router-flight', 'flowctl-grpc', 'flowctl-http'],
].map((part) => `--${part}-port=0`);

const startMsMax = 180_000;

/** SignalDB as a single process with a data folder. Its log is in `server.log` in this folder. */
export class Database {
  readonly #dir: string;
  readonly #flags: Readonly<Record<string, string | number>>;
  readonly #log: WriteStream;
  #child: ChildProcess | undefined;
  #ports: ServerPorts | undefined;

  private constructor(dir: string, flags: Readonly<Record<string, string | number>>) {
    this.#dir = dir;
    this.#flags = flags;
    this.#log = createWriteStream(join(dir, 'server.log'), { flags: 'a' });
  }

  /** @param flags settings in addition to those that leave all decisions to the test */
  static async start(dir: string, flags: Readonly<Record<string, string | number>> = {}): Promise<Database> {
    await mkdir(dir, { recursive: true });
    const database = new Database(dir, flags);
    await database.#start();
    return database;
  }

  /** The ports change with each start. */
  get ports(): ServerPorts {
    if (!this.#ports) throw new Error('the database is not running');
    return this.#ports;
  }

  async #start(): Promise<void> {
    const settings = Object.entries({ ...stillFlags, ...this.#flags }).map(([name, value]) => `--${name}=${value}`);
    const child = fork(
      join(import.meta.dirname, 'server.ts'),
      ['--data-dir', join(this.#dir, 'data'), ...hostFlags, ...portFlags, patientQueries, ...settings],
      { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], execArgv: [] },
    );
    this.#child = child;
    child.stdout!.pipe(this.#log, { end: false });
    child.stderr!.pipe(this.#log, { end: false });
    const reply = await this.#reply(child, startMsMax);
    if (!('ports' in reply)) throw new Error(`unexpected message of the server: ${JSON.stringify(reply)}`);
    this.#ports = reply.ports;
  }

  /** The next message of the server. Rejects if the server ends instead. */
  async #reply(child: ChildProcess, timeoutMs: number): Promise<Reply> {
    const stop = new AbortController();
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = AbortSignal.any([stop.signal, timeout]);
    try {
      return await Promise.race([
        once(child, 'message', { signal }).then(([reply]) => reply as Reply),
        once(child, 'exit', { signal }).then(([code, by]) => {
          throw new Error(`the server ended by itself (${by ?? `exit code ${code}`}); see ${this.#log.path}`);
        }),
      ]);
    } catch (error) {
      if (timeout.aborted) throw new Error(`the server has not answered for ${timeoutMs} ms; see ${this.#log.path}`);
      throw error;
    } finally {
      stop.abort();
    }
  }

  /** Resolves when the server has finished the command. Rejects with the server's error. */
  async tell(command: Command): Promise<void> {
    const child = this.#child!;
    child.send(command);
    const reply = await this.#reply(child, 120_000);
    if ('failed' in reply) throw new Error(`${command} failed: ${reply.reason}`);
    if (!('done' in reply)) throw new Error(`unexpected message of the server: ${JSON.stringify(reply)}`);
  }

  /**
   * SIGKILL simulates a crash, after which uncommitted rows have to come back from the write-ahead log. SIGTERM is an
   * orderly stop.
   */
  async restart(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    await this.#stop(signal);
    await this.#start();
  }

  async close(): Promise<void> {
    await this.#stop('SIGKILL');
    this.#log.end();
  }

  async #stop(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, 'exit');
    child.kill(signal);
    await exited;
  }
}
