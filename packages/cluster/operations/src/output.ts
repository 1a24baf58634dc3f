import { z } from '@signaldb/runtime';
import { stringify } from 'yaml';

const formats = ['table', 'wide', 'json', 'yaml'] as const;

/** The setting `--output`, or `-o`, of a command. */
export const outputConfig = {
  output: z.enum(formats).default('table').describe('The form of the output. Short: -o'),
};

/** Prints a value for programs, or its text for people. */
export function printOutput(format: (typeof formats)[number], value: unknown, text: (isWide: boolean) => string): void {
  if (format === 'json') process.stdout.write(`${JSON.stringify(value, undefined, 2)}\n`);
  else process.stdout.write(format === 'yaml' ? stringify(value) : text(format === 'wide'));
}
