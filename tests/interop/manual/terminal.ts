import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

const commandMsMax = 900_000;

/** Runs commands in bash. They have their own process group, so that Ctrl-C reaches all of them. */
export class Terminal {
  /** What the commands have written to stdout and stderr so far. */
  output = '';
  /** Resolves with the exit code, or with null after a signal. */
  readonly ended: Promise<number | null>;
  readonly #shell: ChildProcess;

  constructor(commands: string, options: { cwd: string; env: NodeJS.ProcessEnv }) {
    const args = ['-eo', 'pipefail', '-c', `exec 2>&1\n${commands}`];
    this.#shell = spawn('bash', args, { ...options, detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
    this.#shell.stdout!.setEncoding('utf8').on('data', (text) => {
      this.output += text;
    });
    const kill = () => this.#signal('SIGKILL');
    const deadline = setTimeout(kill, commandMsMax);
    process.once('exit', kill);
    this.ended = once(this.#shell, 'close').then(([code]) => {
      clearTimeout(deadline);
      process.off('exit', kill);
      return code;
    });
  }

  /** Presses Ctrl-C, and waits until the commands have ended. */
  async interrupt(): Promise<void> {
    this.#signal('SIGINT');
    await this.ended;
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      process.kill(-this.#shell.pid!, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}
