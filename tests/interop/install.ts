import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

const execute = promisify(execFile);
const attemptsMax = 3;
const pauseMs = 5000;
/** Ends an attempt that hangs. Some downloads have hundreds of megabytes. */
const attemptMsMax = 1_800_000;

export interface InstallOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Called with each part of the output. */
  readonly onOutput?: (text: string) => void;
}

/**
 * Runs a program that downloads packages, and returns its output. It has three attempts, because a registry can be out
 * of reach for a moment. The error names the command.
 */
export async function install(program: string, args: readonly string[], options: InstallOptions = {}): Promise<string> {
  const { onOutput, ...rest } = options;
  for (let attempt = 1; ; attempt++) {
    const running = execute(program, args, { timeout: attemptMsMax, maxBuffer: 64 << 20, ...rest });
    if (onOutput) running.child.stdout?.on('data', onOutput);
    try {
      return (await running).stdout;
    } catch (error) {
      if (attempt === attemptsMax)
        throw new Error(`this command failed ${attemptsMax} times: ${program} ${args.join(' ')}`, { cause: error });
    }
    await pause(pauseMs);
  }
}

/** Creates a directory as a whole or not at all. */
export async function fillOnce(directory: string, fill: (draft: string) => Promise<void>): Promise<void> {
  if (existsSync(directory)) return;
  await mkdir(dirname(directory), { recursive: true });
  const draft = await mkdtemp(`${directory}.`);
  try {
    await fill(draft);
    // A suite that runs at the same time may have been faster.
    if (!existsSync(directory)) await rename(draft, directory);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}
