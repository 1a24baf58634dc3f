import { resolve } from 'node:path';
import { InputError } from '../input/input-error.ts';
import { nearest } from '../input/nearest.ts';
import { readBytes, readTextFile } from '../input/text-file.ts';
import { typedPath, unwrap } from '../input/typed-path.ts';
import { parseAmount } from '../input/units.ts';
import { StartupError } from '../startup-error.ts';
import type { ConfigLeaf } from './leaves.ts';

/** A value from one of the sources, with its origin in the operator's terms. */
export interface Setting {
  readonly path: readonly string[];
  /** Texts are as they were typed. `typedValue` converts them. */
  readonly value: unknown;
  /** `SIGNALDB_LOG_LEVEL`, `--log-level`, `signaldb.yaml:3` */
  readonly from: string;
}

const booleans = new Map([
  ...['true', '1', 'yes', 'on'].map((word) => [word, true] as const),
  ...['false', '0', 'no', 'off'].map((word) => [word, false] as const),
]);

/** Undefined if the text is none of the words for true and false. */
export const parseBoolean = (text: string): boolean | undefined => booleans.get(text.trim().toLowerCase());

/** Splits `a, b`, and also `[a, b]` and `["a","b"]`. */
export function parseList(text: string): string[] {
  return unwrap(text)
    .replace(/^\[([^[\]]*)\]$/, '$1')
    .split(/[,\n]/)
    .map(unwrap)
    .filter(Boolean);
}

/**
 * Converts a text to the type of a setting. An invalid text is returned unchanged, so that validation reports it.
 * @throws InputError for an ambiguous path
 */
export function typedValue(value: unknown, leaf: ConfigLeaf, cwd: string): unknown {
  if (typeof value !== 'string' || leaf.isExact) return value;
  // A secret may contain spaces and quotes. Its line end comes from `echo` or from an editor.
  if (leaf.secret && leaf.type === 'string') return value.replace(/[\r\n]+$/, '');
  if (leaf.isPath) return typedPath(value, cwd);
  const text = unwrap(value);
  switch (leaf.type) {
    case 'number':
      return parseAmount(text, leaf.unit) ?? text;
    case 'boolean':
      return parseBoolean(text) ?? text;
    case 'enum':
      return leaf.choices.find((choice) => choice.toLowerCase() === text.toLowerCase()) ?? text;
    case 'list':
      return parseList(text);
    case 'map':
      return Object.fromEntries(
        text
          .split(',')
          .filter((part) => part.includes('='))
          .map((part) => {
            const at = part.indexOf('=');
            return [part.slice(0, at).trim(), part.slice(at + 1).trim()];
          }),
      );
    default:
      return text;
  }
}

/**
 * Reads a secret from the file that a variable or flag names, without the spaces and empty lines around it. An exact
 * secret loses only one line end, and may be random bytes. An empty file is like an empty variable.
 */
export function readSecretFile(file: string, { isExact }: ConfigLeaf, from: string, cwd: string): string {
  try {
    const path = resolve(cwd, typedPath(file, cwd));
    return isExact ? String(readBytes(path)).replace(/\r?\n$/, '') : readTextFile(path).trim();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new StartupError('CONFIG_INVALID', `${from} is set to ${file}: ${error.message}.`);
  }
}

/** The error for an unknown setting. */
export function unknownSetting(name: string, from: string, known: readonly string[]): StartupError {
  const near = nearest(name, known);
  return new StartupError(
    'CONFIG_INVALID',
    `Unknown ${from} "${name}".${near ? ` Did you mean "${near}"?` : ' Run with --help-all to see all.'}`,
  );
}
