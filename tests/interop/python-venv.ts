import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fillOnce, install } from './install.ts';

export interface Venv {
  /** The path of the Python interpreter. */
  readonly python: string;
  /**
   * Runs a script and returns the JSON object in its last line of output. Throws an error with the script's messages if
   * it fails. The time limit ends a script that hangs. Default: ten minutes.
   */
  run(
    script: string,
    args: readonly string[],
    options?: { readonly timeoutMs?: number },
  ): Promise<Record<string, unknown>>;
}

/** A Python environment with exactly these packages. It is created once in the cache folder and then reused. */
export async function pythonVenv(
  cacheDir: string,
  packages: readonly string[],
  log: (line: string) => void,
): Promise<Venv> {
  const key = createHash('sha256').update(packages.join('\n')).digest('hex').slice(0, 12);
  const folder = join(cacheDir, `venv-${key}`);
  const python = join(folder, 'bin', 'python');
  if (!existsSync(python)) await make(folder, packages, log);
  return {
    python,
    run: async (script, args, options) => {
      const lines = await execute(python, [script, ...args], options?.timeoutMs ?? 600_000);
      return JSON.parse(lines.at(-1) ?? '{}');
    },
  };
}

/**
 * The environment is created in another folder and then moved, so that an unfinished one is never used. This works
 * because the interpreter finds its packages relative to itself.
 */
async function make(folder: string, packages: readonly string[], log: (line: string) => void): Promise<void> {
  log(`making a Python environment with ${packages.join(', ')} (once)`);
  await fillOnce(folder, async (draft) => {
    await execute('python3', ['-m', 'venv', draft], 600_000);
    const pip = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', ...packages];
    await install(join(draft, 'bin', 'python'), pip);
  });
}

function execute(command: string, args: readonly string[], timeoutMs: number): Promise<string[]> {
  return new Promise((resolve, reject) => {
    // Python must not write compiled modules into the script's folder, which belongs to the repository.
    const env = { ...process.env, PYTHONDONTWRITEBYTECODE: '1' };
    const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'], timeout: timeoutMs });
    const lines: string[] = [];
    const errors: string[] = [];
    createInterface(child.stdout).on('line', (line) => lines.push(line));
    createInterface(child.stderr).on('line', (line) => errors.push(line));
    child.on('error', reject);
    child.on('close', (code, signal) => {
      if (code === 0) return resolve(lines);
      const ending = signal ? `was ended by ${signal}` : `exit code ${code}`;
      return reject(new Error(`${command} ${args.join(' ')}: ${ending}\n${errors.slice(-30).join('\n')}`));
    });
  });
}
