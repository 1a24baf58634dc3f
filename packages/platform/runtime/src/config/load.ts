import { resolve } from 'node:path';
import type { z } from 'zod';
import { InputError } from '../input/input-error.ts';
import { typedPath } from '../input/typed-path.ts';
import { unitExamples } from '../input/units.ts';
import { StartupError } from '../startup-error.ts';
import type { ConfigSchema } from './define.ts';
import { readEnvironment } from './environment-source.ts';
import { readConfigFile } from './file-source.ts';
import { readFlags } from './flag-source.ts';
import { type ConfigLeaf, configLeaves, configSections } from './leaves.ts';
import { commonHost, unsetHosts } from './listen-hosts.ts';
import { otherServices } from './other-services.ts';
import { type Setting, typedValue } from './source.ts';

export interface LoadConfigOptions {
  /** A YAML file. `--config` and `SIGNALDB_CONFIG` take precedence over it. */
  readonly file?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The command line's arguments without the program's name. */
  readonly argv?: readonly string[];
  /** The folder for relative paths. Default: the folder in which the program was called. */
  readonly cwd?: string;
}

/**
 * Loads a configuration. Each setting comes from the last of these that has it: defaults, files, environment, flags.
 * Settings of other services are ignored in the file and in the environment, so that all services can share them.
 * @throws StartupError `CONFIG_INVALID` with one line: either an unknown name and the most similar known one, or all
 * invalid values and their sources
 */
export function loadConfig<S extends ConfigSchema>(schema: S, options: LoadConfigOptions = {}): z.output<S> {
  const { env = {}, argv = [] } = options;
  const cwd = options.cwd ?? callerDir(env);
  const leaves = configLeaves(schema);
  const others = otherServices(leaves);
  const flags = readFlags(argv, leaves, cwd);
  const files = flags.configFiles.length > 0 ? flags.configFiles : [env.SIGNALDB_CONFIG ?? options.file ?? ''];
  const pathOf = (file: string) => explained('The configuration file', file, () => resolve(cwd, typedPath(file, cwd)));
  const settings = [
    ...files.flatMap((file) => (file === '' ? [] : readConfigFile(pathOf(file), leaves, others))),
    ...readEnvironment(env, leaves, others, cwd),
    ...flags.settings,
  ];
  return validate(schema, settings, leaves, cwd);
}

/** The folder in which the user called the program. `npm start` runs it in another folder and passes this one on. */
export function callerDir(env: NodeJS.ProcessEnv = process.env): string {
  return env.SIGNALDB_CALLER_DIR ?? process.cwd();
}

function explained<T>(subject: string, source: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new StartupError('CONFIG_INVALID', `${subject}: ${error.message} (${source}).`);
  }
}

/**
 * Node runs a timer of more than 24.8 days after 1 ms. Whoever sets such a time means "never", so settings that become
 * timers are lowered to this, with room for jitter. Ages and lifetimes are compared with a clock, and have no limit.
 */
const timerMsMax = 21 * 86_400_000;
const timerName =
  /timeout|wait|stall|unread|drain|lease|retryAfter|(connection|batch)Age|hotFileGrace|(cut|barrier|commit|maintenance|backup)Interval/i;

function validate<S extends ConfigSchema>(
  schema: S,
  settings: readonly Setting[],
  leaves: readonly ConfigLeaf[],
  cwd: string,
): z.output<S> {
  const raw: Record<string, unknown> = {};
  for (const { path } of configSections(schema)) put(raw, path, {});
  for (const leaf of leaves) {
    const setting = settings.findLast(({ path }) => path === leaf.path);
    if (setting === undefined || setting.value === null) continue;
    const value = explained(leaf.key, `set by ${setting.from}`, () => typedValue(setting.value, leaf, cwd));
    const isTimer = typeof value === 'number' && leaf.unit === 'milliseconds' && timerName.test(leaf.key);
    put(raw, leaf.path, isTimer ? Math.min(value, timerMsMax) : value);
  }
  const parsed = schema.safeParse(raw);
  if (!parsed.success)
    throw new StartupError(
      'CONFIG_INVALID',
      parsed.error.issues.map((issue) => describeIssue(issue, settings, leaves)).join(' '),
    );
  const config = parsed.data as Record<string, unknown>;
  for (const { path } of unsetHosts(leaves, settings)) put(config, path, commonHost(config));
  for (const leaf of leaves) {
    const value = leaf.isPath ? get(config, leaf.path) : undefined;
    if (typeof value === 'string' && !isUrl(value)) put(config, leaf.path, resolve(cwd, value));
  }
  return config as z.output<S>;
}

/** Some settings accept a path or a URL. `C:` is a drive, not a URL. */
const isUrl = (text: string) => /^[a-z][a-z0-9+.-]+:/i.test(text);

function describeIssue(issue: z.core.$ZodIssue, settings: readonly Setting[], leaves: readonly ConfigLeaf[]): string {
  const key = issue.path.map(String).join('.');
  const setting = settings.findLast(({ path }) => key === path.join('.') || key.startsWith(`${path.join('.')}.`));
  const leaf = leaves.find((candidate) => candidate.key === key);
  if (!setting && leaf?.required) return `${key} must be set, for example with ${leaf.environment} or ${leaf.flag}.`;
  const text =
    leaf && setting && (issue.code === 'invalid_type' || (setting.value === '' && issue.code === 'too_small'))
      ? `expected ${expectedOf(leaf)}, not ${givenOf(setting.value, leaf)}`
      : issue.message.replace(/^Invalid (input|option): /, '');
  return `${key || 'The configuration'}: ${text}${setting ? ` (set by ${setting.from})` : ''}.`;
}

function expectedOf({ type, unit, isPort }: ConfigLeaf): string {
  if (unit) return unitExamples[unit];
  if (type === 'number') return isPort ? 'number of a port, without a host' : 'number';
  return type === 'boolean' ? 'true or false' : type === 'list' ? 'a list' : type === 'map' ? 'a mapping' : 'a text';
}

function givenOf(value: unknown, { secret }: ConfigLeaf): string {
  if (typeof value === 'object') return `a ${Array.isArray(value) ? 'list' : 'mapping'}`;
  return value === '' ? 'an empty value' : secret ? 'this value' : JSON.stringify(value);
}

function put(target: Record<string, unknown>, path: readonly string[], value: unknown): void {
  let at = target;
  for (const name of path.slice(0, -1)) at = at[name] as Record<string, unknown>;
  at[path.at(-1)!] = value;
}

function get(target: Record<string, unknown>, path: readonly string[]): unknown {
  return path.reduce<unknown>((at, name) => (at as Record<string, unknown> | undefined)?.[name], target);
}
