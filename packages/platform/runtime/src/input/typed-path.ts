import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { InputError } from './input-error.ts';

/** Removes the spaces, line ends and quotes that files of environment variables leave around a value. */
export function unwrap(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, '$2');
}

/**
 * The path that somebody meant: without what `unwrap` removes, and with the home folder in place of `~`.
 * @throws InputError for what only a shell expands, and if a file with the literal name exists, which may hold data
 */
export function typedPath(text: string, cwd: string): string {
  const bare = unwrap(text);
  const meant = /^~([/\\]|$)/.test(bare) ? join(homedir(), bare.slice(1)) : bare;
  if (/^(~|\$\{?\w|%\w+%)/.test(meant))
    throw new InputError(
      'only a shell expands ~user and variables. Write the whole path, or begin it with ./ if this is its name',
    );
  if (meant !== text && meant !== '' && existsSync(resolve(cwd, text)))
    throw new InputError(
      `the path means ${meant}, but ${JSON.stringify(resolve(cwd, text))} exists and may have your data. Move it to ${meant}`,
    );
  return meant;
}
