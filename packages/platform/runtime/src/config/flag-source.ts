import { StartupError } from '../startup-error.ts';
import type { ConfigLeaf } from './leaves.ts';
import { parseBoolean, readSecretFile, type Setting, unknownSetting } from './source.ts';

/** A command line, split into flags and the other words. */
export interface Arguments {
  readonly flags: readonly { readonly name: string; readonly text: string | undefined }[];
  readonly words: readonly string[];
}

const leafOf = (name: string, leaves: readonly ConfigLeaf[]) =>
  leaves.find(({ flag, key }) => flag === name || `--${key}` === name || (name === '-o' && flag === '--output'));
const secretOf = (name: string, leaves: readonly ConfigLeaf[]) =>
  leaves.find(({ flag, secret }) => secret && `${flag}-file` === name);

/** Whether a name is `--config`, or the flag of one of these settings or of its file. */
export const isKnownFlag = (name: string, leaves: readonly ConfigLeaf[]): boolean =>
  name === '--config' || Boolean(leafOf(name, leaves) ?? secretOf(name, leaves));

/** Splits a command line. An unknown flag takes no value. Everything after `--` is a word. */
export function splitArguments(args: readonly string[], leaves: readonly ConfigLeaf[]): Arguments {
  const flags: { name: string; text: string | undefined }[] = [];
  const words: string[] = [];
  const nameOf = (arg: string) => arg.split('=', 1)[0]!;
  const isKnown = (name: string) => isKnownFlag(name, leaves);
  const takes = (name: string, next: string) =>
    leafOf(name, leaves)?.type === 'boolean'
      ? parseBoolean(next) !== undefined
      : isKnown(name) && next !== '--help' && !isKnown(nameOf(next));
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    const name = nameOf(arg);
    if (arg === '--') return { flags, words: [...words, ...args.slice(i + 1)] };
    // Word processors turn two hyphens into a dash.
    if (!/^[-–—]+[a-z]/i.test(arg)) words.push(arg);
    else if (name !== arg) flags.push({ name, text: arg.slice(name.length + 1) });
    else flags.push({ name, text: i + 1 < args.length && takes(name, args[i + 1]!) ? args[++i] : undefined });
  }
  return { flags, words };
}

export interface Flags {
  readonly settings: Setting[];
  /** Each `--config FILE`. */
  readonly configFiles: readonly string[];
}

/**
 * Reads the settings from the command line: `--log-level debug`, `--log-level=debug`, `--tls-required`,
 * `--no-tls-required`, and `--token-file FILE` for a secret.
 */
export function readFlags(args: readonly string[], leaves: readonly ConfigLeaf[], cwd: string): Flags {
  const { flags, words } = splitArguments(args, leaves);
  const settings: Setting[] = [];
  const configFiles: string[] = [];
  for (const { name, text } of flags) {
    const given = () => {
      if (text === undefined) throw new StartupError('CONFIG_INVALID', `${name} needs a value.`);
      return text;
    };
    const set = ({ path }: ConfigLeaf, value: unknown) => settings.push({ path, value, from: name });
    const leaf = leafOf(name, leaves);
    const secret = secretOf(name, leaves);
    const negated = leaves.find(({ type, flag }) => type === 'boolean' && `--no-${flag.slice(2)}` === name);
    const earlier = settings.findLast(({ path }) => leaf?.type === 'list' && path === leaf.path);
    if (name === '--help' || name === '-h') continue;
    if (name === '--config') configFiles.push(given());
    else if (leaf?.type === 'boolean') set(leaf, text ?? true);
    else if (leaf) set(leaf, earlier ? `${earlier.value},${given()}` : given());
    else if (secret) set(secret, readSecretFile(given(), secret, name, cwd));
    else if (negated) set(negated, false);
    else throw unknownSetting(name, 'flag', [...leaves.map(({ flag }) => flag), '--config', '--help']);
  }
  if (words.length > 0)
    throw new StartupError('CONFIG_INVALID', `Unexpected argument "${words[0]}". Settings are given as --name value.`);
  return { settings, configFiles };
}
