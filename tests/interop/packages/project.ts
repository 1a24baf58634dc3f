import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

export const root = join(import.meta.dirname, '..', '..', '..');

/** The environment of a user's shell. Its `node` is the machine's own, and not the one of this repository. */
export const userEnvironment: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(?:npm_(?:lifecycle|package|config_local_prefix)|SIGNALDB_|NODE_COMPILE_CACHE)/.test(name),
    ),
  ),
  PATH: (process.env.PATH ?? '')
    .split(delimiter)
    .filter((folder) => !folder.endsWith(join('node_modules', '.bin')))
    .join(delimiter),
};

/** A user's npm project. */
export interface Project {
  readonly dir: string;
  /** Runs a program in the project's folder and returns its output. Rejects if it fails. */
  run(program: string, ...args: string[]): Promise<string>;
  /** Runs `npm install`. Rejects if npm asks the registry for a package of the scope `@signaldb`. */
  install(...args: string[]): Promise<void>;
}

/** Creates a project without dependencies. */
export async function newProject(dir: string): Promise<Project> {
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  const run = async (program: string, ...args: string[]) => {
    const options = { cwd: dir, env: userEnvironment, timeout: 1_800_000, maxBuffer: 64 << 20 };
    const { stdout } = await promisify(execFile)(program, args, options).catch((error) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    return stdout;
  };
  return { dir, run, install: (...args) => withoutScope((flag) => run('npm', 'install', ...quiet, flag, ...args)) };
}

const quiet = ['--no-audit', '--no-fund', '--prefer-offline'];

/** Gives the scope `@signaldb`, which belongs to another project on npm, a registry that only records requests. */
async function withoutScope(install: (registryFlag: string) => Promise<unknown>): Promise<void> {
  const asked: string[] = [];
  const registry = createServer((request, response) => {
    asked.push(request.url!);
    response.writeHead(404).end();
  });
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  try {
    await install(`--@signaldb:registry=http://127.0.0.1:${(registry.address() as AddressInfo).port}/`);
  } finally {
    registry.close();
  }
  if (asked.length > 0) throw new Error(`npm asked the registry for ${asked.join(', ')}`);
}
