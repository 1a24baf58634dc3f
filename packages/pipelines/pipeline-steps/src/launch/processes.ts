import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { PermanentError, type StepContext, type StepSpec } from '@signaldb/pipeline';
import { aborted, createBackoff, orAfter } from '@signaldb/runtime/async';
import { type Contact, componentEnv, healthUrlOf, type Instance, type Launched, portOf } from './launched.ts';
import { guardGroup } from './watchdog.ts';

const host = '127.0.0.1';
/** Nothing else of the runner's environment is passed on, since it may have the cluster's secrets. */
const inherited = /^(PATH|HOME|USER|LANG|LC_\w+|TZ|TMPDIR|VIRTUAL_ENV|PYTHONPATH|JAVA_HOME|SSL_CERT_(FILE|DIR))$/;
const stopGraceMs = 5000;
const lineCharsMax = 2000;
const lastLinesMax = 8;
/** A process that fails by itself so often, each time before `steadyMs`, fails the run. Signals don't count. */
const crashesMax = 4;
const steadyMs = 10_000;

/** Runs the replicas of a step with a `command` as processes, and starts them again when they end. */
export async function launchProcesses(step: StepSpec, context: StepContext, contact: Contact): Promise<Launched> {
  const fixedPort =
    portOf(step.env.PORT) ?? step.ports.find((port) => port.containerPort !== step.healthPort)?.containerPort;
  if (step.replicas > 1 && (fixedPort ?? step.healthPort))
    throw new PermanentError('replicas on one machine need ports of their own. Remove ports, health_port and env.PORT');
  const limits = { ...step.resources.requests, ...step.resources.limits };
  if (step.volumes.length > 0 || Object.keys(limits).length > 0 || step.secrets.some(({ mountPath }) => mountPath))
    context.logger.warn({}, 'volumes, mounted secrets and resources apply only to containers');
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
    ...componentEnv(step, contact),
    ...(await secretsOf(step, context.baseDir)),
  };
  const [program = '', ...args] = [...step.command, ...step.args];
  const stop = new AbortController();
  const running = new Set<Instance>();
  let problem: string | undefined;
  let failure: Error | undefined;

  /** Returns the exit code, or null after a signal. */
  async function runOnce(replica: number): Promise<number | null> {
    const [port = 0, healthPort = 0] = await freePorts([fixedPort, step.healthPort ?? portOf(step.env.HEALTH_PORT)]);
    if (stop.signal.aborted) return null;
    const own = { COMPONENT_ID: `${step.id}-${replica}`, PORT: `${host}:${port}`, HEALTH_PORT: String(healthPort) };
    // A process group of its own lets the runner end the children of a shell script too.
    const child = spawn(program === 'node' ? process.execPath : program, args, {
      cwd: context.baseDir,
      env: { ...env, ...own, ...(step.env.PORT && { PORT: step.env.PORT }) },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    const { pid } = child;
    if (pid === undefined) {
      const [{ code }] = await once(child, 'error');
      const Failure = ['ENOENT', 'EACCES'].includes(code) ? PermanentError : Error;
      throw new Failure(
        `"${program}" can't be started in ${context.baseDir} (${code}). Check command, which is a list`,
      );
    }
    const release = guardGroup(pid);
    const lastLines: string[] = [];
    for (const stream of [child.stdout, child.stderr])
      forEachLine(stream, (line) => {
        context.logger.info({ replica, output: line }, 'output of a component');
        if (lastLines.push(line.slice(0, 200)) > lastLinesMax) lastLines.shift();
      });
    const [exited, closed] = [once(child, 'exit'), once(child, 'close')];
    const kill = () => signalGroup(pid, 'SIGKILL');
    const instance = { address: own.PORT, healthUrl: healthUrlOf(step, host, healthPort), kill };
    running.add(instance);
    context.logger.info({ replica, componentPid: pid }, 'component started');

    await Promise.race([exited, aborted(AbortSignal.any([stop.signal]))]);
    running.delete(instance);
    signalGroup(pid, 'SIGTERM');
    await orAfter(exited, stopGraceMs);
    kill();
    const [code, signal] = await exited;
    await orAfter(closed, 200);
    release();
    problem = `"${program}" ended with ${signal ?? `exit code ${code}`}. Its last output: ${lastLines.join('\n') || 'none'}`;
    return code;
  }

  async function keepRunning(replica: number): Promise<void> {
    const backoff = createBackoff({ firstMs: 100, maxMs: 2000 });
    for (let crashes = 0; !stop.signal.aborted; await backoff.wait(stop.signal)) {
      const startedMs = performance.now();
      const code = await runOnce(replica);
      if (stop.signal.aborted) return;
      const wasSteady = performance.now() - startedMs >= steadyMs;
      if (wasSteady) backoff.reset();
      crashes = wasSteady || code === null ? 0 : crashes + 1;
      if (step.restartPolicy === 'never' || crashes === crashesMax) throw new Error(problem);
      context.logger.warn({ replica, reason: problem }, 'component ended; starting it again');
    }
  }

  const replicas = Array.from({ length: step.replicas }, (_, replica) =>
    keepRunning(replica).catch((error: Error) => {
      failure ??= error;
    }),
  );
  return {
    startMsMax: 60_000,
    instances() {
      if (failure) throw failure;
      return [...running];
    },
    problem: () => problem,
    async close() {
      stop.abort();
      await Promise.all(replicas);
    },
  };
}

/** A secret is a file beside the pipeline: `secrets/NAME/KEY`, or `secrets/NAME` without a key. */
async function secretsOf({ secrets }: StepSpec, baseDir: string): Promise<Record<string, string>> {
  const values: Record<string, string> = {};
  for (const { name, key = '', env } of secrets) {
    if (env === undefined) continue;
    if (![name, key].every((part) => /^(\w[\w.-]*)?$/.test(part)))
      throw new PermanentError(
        `the name and key of the secret for ${env} may have only letters, digits, ".", "_" and "-"`,
      );
    const path = join(baseDir, 'secrets', name, key);
    const text = await readFile(path, 'utf8').catch(({ code }) => {
      throw new PermanentError(`the secret for ${env} can't be read (${code}). Put it into the file ${path}`);
    });
    values[env] = text.replace(/\r?\n$/, '');
  }
  return values;
}

/** Fills in the missing ports with different free ones. */
async function freePorts(wanted: readonly (number | undefined)[]): Promise<number[]> {
  const servers = wanted.map(() => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server, i) => wanted[i] ?? (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

function signalGroup(id: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-id, signal);
  } catch {
    // The group has ended.
  }
}

/** Lines are cut, so that output without line breaks takes no memory. */
function forEachLine(stream: Readable, use: (line: string) => void): void {
  let rest = '';
  const useAll = (lines: readonly string[]) => {
    for (const line of lines) if (line.trim()) use(line.trimEnd());
  };
  stream.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n').map((line) => line.slice(0, lineCharsMax));
    rest = lines.pop() ?? '';
    useAll(lines);
  });
  stream.on('end', () => useAll([rest]));
}
