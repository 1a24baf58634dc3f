import { type Command, runCommand } from '@signaldb/runtime';
import { signaldbConfig } from './config.ts';

export const program = { name: 'signaldb', description: 'all of SignalDB in one process', config: signaldbConfig };

/** Runs the command that the arguments of the process name. */
export async function runOneOf(commands: readonly Command[]): Promise<void> {
  await runCommand({ ...program, commands }, process.argv.slice(2), process.env);
}
