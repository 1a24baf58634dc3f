import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

export interface ServiceProcessOptions {
  readonly name: string;
  /** The program: a file that Node runs or, with `command`, the first argument of the command. */
  readonly program: string;
  readonly args: readonly string[];
  /** Default: this version of Node. */
  readonly command?: string;
  /** Flags that precede the program. */
  readonly commandFlags?: readonly string[];
  /** A program and its arguments that start `command` with their own process id. Default: none. */
  readonly launcher?: readonly string[];
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  /** A URL that answers 200 when the service is ready. */
  readonly readyUrl: string;
  /** A text that this answer contains only when the service is ready, if it answers 200 earlier. */
  readonly readyText?: string;
  /** Called with each line of output. */
  readonly onLine?: (line: string) => void;
}

/** How many lines of output are kept to explain a failure. */
const linesKept = 200;

/** One process of a cluster. It can be killed and started again. */
export class ServiceProcess {
  readonly name: string;
  readonly #options: ServiceProcessOptions;
  readonly #lines: string[] = [];
  #child: ChildProcess | undefined;
  #wasKilled = false;
  #exited: Promise<number | null> = Promise.resolve(null);

  constructor(options: ServiceProcessOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** Undefined while it isn't running. */
  get pid(): number | undefined {
    return this.running ? this.#child?.pid : undefined;
  }

  get readyUrl(): string {
    return this.#options.readyUrl;
  }

  get running(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** The exit code of the last run. null if a signal ended it. */
  get exited(): Promise<number | null> {
    return this.#exited;
  }

  /** Whether `kill` ended the last run. */
  get wasKilled(): boolean {
    return this.#wasKilled;
  }

  /** The last lines of output, from all runs. */
  get output(): string {
    return this.#lines.join('\n');
  }

  start(): void {
    if (this.running) throw new Error(`${this.name} runs already.`);
    const { launcher = [], command = process.execPath, commandFlags = [], program, args, cwd, env } = this.#options;
    const [first, ...rest] = [...launcher, command, ...commandFlags, program, ...args];
    const child = spawn(first!, rest, {
      cwd,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      // Ctrl-C in a terminal reaches only the test, which ends the processes in order.
      detached: true,
    });
    this.#child = child;
    this.#wasKilled = false;
    const ended = Promise.withResolvers<number | null>();
    this.#exited = ended.promise;
    child.on('error', (error) => {
      this.#keep(`could not start: ${error.message}`);
      ended.resolve(1);
    });
    child.on('close', (code) => ended.resolve(code));
    for (const stream of [child.stdout, child.stderr])
      createInterface({ input: stream }).on('line', (line) => this.#keep(line));
  }

  /**
   * Waits until the service is ready. Rejects with its last output if it ends before or takes too long. The time is for
   * a busy machine.
   */
  async ready(timeoutMs = 120_000): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      if (await this.#isReady()) return;
      if (!this.running) throw new Error(`${this.name} ended before it was ready:\n${this.output}`);
      if (performance.now() > deadline)
        throw new Error(`${this.name} was not ready after ${timeoutMs} ms: ${await this.#readiness()}\n${this.output}`);
      await sleep(100);
    }
  }

  /** Sends a signal and waits until the process has ended. Does nothing if it isn't running. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    if (this.running) {
      this.#wasKilled = true;
      this.#child!.kill(signal);
    }
    return this.#exited;
  }

  /** Sends a signal, such as SIGSTOP or SIGCONT, without waiting. */
  signal(signal: NodeJS.Signals): void {
    if (this.running) this.#child!.kill(signal);
  }

  /** Kills the process, starts it again and waits until it is ready. */
  async restart(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.kill(signal);
    this.start();
    await this.ready();
  }

  async #isReady(): Promise<boolean> {
    const response = await this.#ask();
    if (response?.status !== 200) return false;
    const { readyText } = this.#options;
    return readyText === undefined || (await response.text()).includes(readyText);
  }

  async #readiness(): Promise<string> {
    return (await this.#ask())?.text() ?? 'it does not answer';
  }

  async #ask(): Promise<Response | undefined> {
    return fetch(this.#options.readyUrl, { signal: AbortSignal.timeout(3000) }).catch(() => undefined);
  }

  #keep(line: string): void {
    this.#lines.push(line);
    if (this.#lines.length > linesKept) this.#lines.shift();
    this.#options.onLine?.(line);
  }
}
