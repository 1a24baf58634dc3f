import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Cluster } from './cluster.ts';
import { programOf } from './programs.ts';

/** Runs a command of the program `signaldb` and returns its output. */
export async function runSignaldb(...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [programOf('signaldb'), ...args]);
  return stdout;
}

/** Runs an operator's command on a cluster, such as `logs list`, and returns its output. */
export function signaldbCommand({ ports }: Cluster, ...args: string[]): Promise<string> {
  return runSignaldb(...args, '--control-plane-address', `grpc://127.0.0.1:${ports.flowctlGrpc}`);
}
