import { createInterface } from 'node:readline/promises';

/** Asks a yes-or-no question on the terminal. Without a terminal the answer is no. */
export async function isConfirmed(question: string): Promise<boolean> {
  if (!process.stdin.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question(question);
  terminal.close();
  return /^y(es)?$/i.test(answer.trim());
}

/** Asks before a command deletes something, unless it has `--yes`. @throws Error if the user doesn't agree */
export async function confirmLoss({ yes }: { readonly yes: boolean }, loss: string, question: string): Promise<void> {
  if (!yes && !(await isConfirmed(`${loss} ${question} [y/N] `)))
    throw new Error(`${loss} Nothing was changed. Add --yes to confirm.`);
}
