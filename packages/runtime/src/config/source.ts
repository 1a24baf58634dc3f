import { StartupError } from '../startup-error.ts';
import type { ConfigLeaf } from './leaves.ts';
import { nearest } from './nearest.ts';

/** A value from one of the sources, with its origin in the operator's terms. */
export interface Setting {
  readonly path: readonly string[];
  readonly value: unknown;
  /** `SIGNALDB_LOG_LEVEL`, `--log-level`, `signaldb.yaml:3` */
  readonly from: string;
}

/**
 * Converts a text from the environment or a flag to the type of a setting. An invalid text is returned unchanged, so
 * that validation reports it.
 */
export function readText(text: string, leaf: ConfigLeaf): unknown {
  switch (leaf.type) {
    case 'number':
      return text.trim() !== '' && !Number.isNaN(Number(text)) ? Number(text) : text;
    case 'boolean':
      return (
        { true: true, '1': true, yes: true, on: true, false: false, '0': false, no: false, off: false }[
          text.trim().toLowerCase()
        ] ?? text
      );
    case 'list':
      return text
        .split(',')
        .map((part) => part.trim())
        .filter(Boolean);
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

/** The error for an unknown setting. */
export function unknownSetting(name: string, from: string, known: readonly string[]): StartupError {
  const near = nearest(name, known);
  return new StartupError(
    'CONFIG_INVALID',
    `Unknown ${from} "${name}".${near ? ` Did you mean "${near}"?` : ' Run with --help to see all.'}`,
  );
}
