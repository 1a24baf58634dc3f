import { type Command, knowsAllFlags, runCommand } from '@signaldb/runtime';
import { addressConfig } from './address-config.ts';

export const program = { name: 'signaldb', description: 'all of SignalDB in one process' };

/**
 * Runs the command that the arguments of the process name. Defining all settings of the server takes as long as the
 * start of Node.js, so that is done only for a flag that may be one of them.
 */
export async function runOneOf(commands: readonly Command[]): Promise<void> {
  const argv = process.argv.slice(2);
  const own = { ...program, config: addressConfig, commands };
  const config = knowsAllFlags(own, argv) ? addressConfig : (await import('./config.ts')).signaldbConfig;
  await runCommand({ ...own, config }, argv, process.env);
}
