import type { z } from 'zod';
import { type ConfigSchema, defineConfig } from './config/define.ts';
import { isKnownFlag, splitArguments } from './config/flag-source.ts';
import { configLeaves } from './config/leaves.ts';
import { loadConfig } from './config/load.ts';
import {
  type CommandHelp,
  commandHelp,
  commandList,
  type ProgramHelp,
  programHelp,
  settingsHelp,
  usageOf,
} from './help.ts';
import { nearest } from './input/nearest.ts';
import { StartupError, toStartupError } from './startup-error.ts';
import { programVersion } from './version.ts';

/** A task of an operator that ends by itself, such as `signaldb restore`. */
export interface CommandDefinition<S extends ConfigSchema> extends Pick<CommandHelp, 'name' | 'description'> {
  /** The parameters after the name, as `--help` shows them: `<log id>`, `[file]` for an optional one, `<file>...` for several. */
  readonly parameters?: readonly string[];
  /** The settings that it uses. It accepts those of its program too, so that it can be given the server's flags. */
  readonly config: S;
  /** The keys of the shared settings that its help lists. Default: those of `usualKeys` that it has. */
  readonly shows?: readonly string[];
  /** Prints what it did to standard output. An error ends the process with exit code 1 and the error's message. */
  run(context: { readonly config: z.output<S>; readonly parameters: readonly string[] }): Promise<void>;
}

/** A command whose configuration type is hidden, so that commands can be kept in one list. */
export interface Command extends CommandHelp {
  run(context: { readonly config: unknown; readonly parameters: readonly string[] }): Promise<void>;
}

const usualKeys = [
  'controlPlane.address',
  'controlPlane.catalogUri',
  'tls.caFile',
  'backup.url',
  'store.url',
  'dataDir',
];

export function defineCommand<S extends ConfigSchema>(definition: CommandDefinition<S>): Command {
  return { parameters: [], shows: usualKeys, ...definition } as Command;
}

/** A function loads them if they are needed. It may leave out those that the arguments don't name. */
export type Commands = readonly Command[] | ((argv: readonly string[]) => Promise<readonly Command[]>);

interface Program extends ProgramHelp {
  readonly commands: readonly Command[];
}

/**
 * Runs the command that the arguments name, or prints the help or the version. Flags may stand anywhere.
 * @returns false if the arguments are only settings, which means that the service itself should start
 */
export async function runCommand(
  { commands, ...about }: Omit<Program, 'commands'> & { readonly commands: Commands },
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  try {
    const leaves = configLeaves(about.config);
    const { flags, words } = splitArguments(argv, leaves);
    const has = (...names: string[]) => flags.some(({ name }) => names.includes(name));
    const wantsHelp = has('--help', '-h', '-help', '--help-all');
    const load = () => (typeof commands === 'function' ? commands(argv) : commands);
    const program = { ...about, commands: words.length > 0 || wantsHelp ? await load() : [] };
    const call = words.length > 0 ? findCall(program, argv) : undefined;
    if (call && wantsHelp)
      print(has('--help-all') ? settingsHelp(call.config, [])! : commandHelp(program, call.command));
    else if (call) await run(program, call, env);
    else if (words[0] === 'help') print(helpOn(program, words.slice(1)));
    else if (wantsHelp) print(helpOn(program, has('--help-all') ? ['settings'] : words));
    else if (has('--version', '-v', '-V', '-version') || words.join() === 'version')
      print(`${program.name} ${programVersion}\n`);
    else {
      refuseFlagsOfNpm(program.config, argv, env);
      // Without a command, a word after a flag belongs to a mistyped flag, which `loadConfig` reports.
      if (words.length === 0 || (argv[0] !== words[0] && flags.some(({ text }) => text === undefined))) return false;
      throw unknownCommand(program, words);
    }
  } catch (error) {
    process.stderr.write(`${about.name}: ${toStartupError(error).message}\n`);
    process.exitCode = 1;
  }
  return true;
}

/** Whether the arguments name a command, and have only flags of its settings and those of the program. */
export function knowsAllFlags(program: Program, argv: readonly string[]): boolean {
  const call = findCall(program, argv);
  return call?.flags.every((flag) => isKnownFlag(flag.split('=', 1)[0]!, configLeaves(call.config))) ?? false;
}

interface Call {
  readonly command: Command;
  /** The settings of the command and of its program. */
  readonly config: ConfigSchema;
  readonly parameters: readonly string[];
  readonly flags: readonly string[];
}

/** Each command splits the arguments by itself, because only it knows which of its flags take a value. */
function findCall(program: Program, argv: readonly string[]): Call | undefined {
  for (const command of program.commands) {
    const name = command.name.split(' ');
    if (!name.every((word) => argv.includes(word))) continue;
    const config = defineConfig({ ...program.config.shape, ...command.config.shape });
    const { words, flags } = splitArguments(argv, configLeaves(config));
    if (!name.every((word, i) => words[i] === word)) continue;
    const joined = flags.map(({ name, text }) => (text === undefined ? name : `${name}=${text}`));
    return { command, config, parameters: words.slice(name.length), flags: joined };
  }
  return undefined;
}

async function run(
  program: Program,
  { command, config, parameters, flags }: Call,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  refuseFlagsOfNpm(config, flags, env);
  const settings = loadConfig(config, { env, argv: flags });
  const required = command.parameters.filter((name) => !name.startsWith('['));
  const parametersMax = command.parameters.at(-1)?.endsWith('...') ? Infinity : command.parameters.length;
  if (parameters.length < required.length || parameters.length > parametersMax) {
    const hasSpaces = command.parameters.length > 0 && parameters.length > command.parameters.length;
    const advice = hasSpaces ? '. Put a parameter that has spaces in quotes' : '';
    throw new StartupError(
      'CONFIG_INVALID',
      `Wrong number of parameters. Usage: ${usageOf(program.name, command)}${advice}`,
    );
  }
  endQuietlyWithReader();
  await command.run({ config: settings, parameters });
}

function helpOn(program: Program, words: readonly string[]): string {
  const topic = words.join(' ');
  if (topic === '' || topic === 'help') return programHelp(program);
  if (words[0] === 'settings') {
    const help = settingsHelp(program.config, words.slice(1));
    if (help) return help;
    throw new StartupError('CONFIG_INVALID', `No setting has "${words.slice(1).join(' ')}" in its name.`);
  }
  const command = program.commands.find(({ name }) => name === topic);
  if (command) return commandHelp(program, command);
  const group = program.commands.filter(({ name }) => name.startsWith(`${topic} `));
  if (group.length > 0) return `${commandList(program.name, group)}\n`;
  throw unknownCommand(program, words);
}

function unknownCommand({ name: program, commands }: Program, words: readonly string[]): StartupError {
  const names = [...commands.map(({ name }) => name), 'help', 'version'];
  const [first = ''] = words;
  const typed = words.slice(0, 2).join(' ');
  const group = names.filter((name) => name.split(' ')[0] === first);
  const near = nearest(typed, group.length > 0 ? group : names) ?? nearest(first, names);
  const meant = words.length === 1 && group.length > 0 ? group : near ? [near] : group;
  const advice = ['start', 'serve', 'server', 'run'].includes(first)
    ? 'The server starts without a command.'
    : /\.(ya?ml|json)$/.test(first)
      ? 'A configuration file is given as --config FILE.'
      : meant.length > 0
        ? `Did you mean ${meant.map((name) => `"${name}"`).join(' or ')}?`
        : `"${programCall(program)} help" lists the commands; settings are given as --name value.`;
  return new StartupError('CONFIG_INVALID', `Unknown command "${typed}". ${advice}`);
}

/** Flags whose names npm has for itself. Its own configuration may set them. */
const npmNames = ['--user', '--token', '--password', '--yes', '--json', '--all', '--dir'];

/**
 * npm keeps the flags that stand before `--`, and leaves them in the environment. Without this check,
 * `npm start --auth-file=FILE` would start without authentication, and `maintain --dry-run` would delete files.
 */
function refuseFlagsOfNpm(config: ConfigSchema, argv: readonly string[], env: NodeJS.ProcessEnv): void {
  const call = npmCall(env);
  if (call === undefined) return;
  const lost = ['--config', ...configLeaves(config).map(({ flag }) => flag)].find(
    (flag) =>
      env[`npm_config_${flag.slice(2).replaceAll('-', '_')}`] &&
      !npmNames.includes(flag) &&
      !argv.some((argument) => argument.split('=', 1)[0] === flag),
  );
  if (lost)
    throw new StartupError('CONFIG_INVALID', `npm kept ${lost} for itself. Put "--" before the arguments: ${call} …`);
}

function print(text: string): void {
  endQuietlyWithReader();
  process.stdout.write(text);
}

/** A reader such as `head` closes the pipe early. The command still finishes its work. */
function endQuietlyWithReader(): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
  });
}

function npmCall({ npm_lifecycle_event: script }: NodeJS.ProcessEnv): string | undefined {
  return script === 'start' ? 'npm start --' : script === 'signaldb' ? 'npm run signaldb --' : undefined;
}

/** How the user called this program, for error messages that recommend a command. */
export function programCall(program: string, env: NodeJS.ProcessEnv = process.env): string {
  return npmCall(env) ?? program;
}
