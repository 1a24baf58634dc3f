// What commands print and ask.
import { createInterface } from 'node:readline/promises';
import { z } from '@signaldb/runtime';
import { stringify } from 'yaml';

/** Writes to standard output, and ends the line. */
export const print = (text: string): void => void process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);

/** Names, rows and errors come from clients. They must not break a line or control the terminal. */
export const printable = (text: string): string => text.replace(/[\p{Cc}\u2028\u2029]+/gu, ' ');

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Formats rows below their column titles, aligned for a terminal. */
export function textTable(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [heads, ...rows].map((cells) => cells.map(printable));
  const widths = heads.map((_, i) => all.reduce((width, cells) => Math.max(width, cells[i]!.length), 0));
  const lines = all.map((cells) => cells.map((cell, i) => cell.padEnd(widths[i]!)).join('  '));
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}

const formats = ['table', 'wide', 'json', 'yaml'] as const;

/** The setting `--output`, or `-o`, of a command. */
export const outputConfig = {
  output: z.enum(formats).default('table').describe('The form of the output. Short: -o'),
};

/** Prints a value for programs, or its text for people. */
export function printOutput(format: (typeof formats)[number], value: unknown, text: (isWide: boolean) => string): void {
  if (format === 'json') print(JSON.stringify(value, undefined, 2));
  else process.stdout.write(format === 'yaml' ? stringify(value) : text(format === 'wide'));
}

/** Asks before a command deletes something, unless it has `--yes`. @throws Error if the user doesn't agree */
export async function confirmLoss({ yes }: { readonly yes: boolean }, loss: string, question: string): Promise<void> {
  if (yes) return;
  if (process.stdin.isTTY) {
    using terminal = createInterface({ input: process.stdin, output: process.stderr });
    if (/^y(es)?$/i.test((await terminal.question(`${loss} ${question} [y/N] `)).trim())) return;
  }
  throw new Error(`${loss} Nothing was changed. Add --yes to confirm.`);
}

/** A signal that aborts with a message when the user presses Ctrl-C, until the result is disposed of. */
export function onInterruption(message: string): { readonly signal: AbortSignal } & Disposable {
  const stop = new AbortController();
  const interrupt = () => stop.abort(new Error(message));
  process.once('SIGINT', interrupt);
  return { signal: stop.signal, [Symbol.dispose]: () => void process.off('SIGINT', interrupt) };
}
