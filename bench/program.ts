import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';

/** The absolute path of a peer's program. @throws if it can't be run, so that no measurement is made in vain */
export function programAt(path: string): string {
  // npm runs scripts in the root folder, and names the user's folder in INIT_CWD.
  const program = resolve(process.env.INIT_CWD ?? '.', path);
  try {
    accessSync(program, constants.X_OK);
  } catch (cause) {
    throw new Error(`a peer's flag needs the path of its program, but ${program} can't be run`, { cause });
  }
  return program;
}
