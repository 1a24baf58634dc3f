import { parseArgs } from 'node:util';
import { allChecks } from './checks/all-checks.ts';

export interface ModelOptions {
  /** The seed of the first round. Each further round uses the next one. */
  readonly seed: number;
  readonly rounds: number;
  /** No round begins after this time. */
  readonly minutes: number;
  /** The number of random questions for each interface in each state. */
  readonly questions: number;
  /** Whether a round has the same few steps, whatever its seed. */
  readonly isShort: boolean;
  /** The name of the only check to run. Undefined: all checks. */
  readonly only: string | undefined;
  /** Whether PyIceberg, pyarrow and DuckDB read the committed files too. */
  readonly readers: boolean;
  /** The data folder. Undefined: a temporary folder, which is deleted if there are no findings. */
  readonly dir: string | undefined;
}

export const usage = `npm run model -- [flags]

Writes random rows with hostile values through every interface, and compares what every reader answers with a plain filter over the
input: while rows are in memory, after commits, compaction and expiry, crashes and restarts.
Exit code 1 when a response is wrong; then the data directory is kept.

  --seed N       default random; printed. A round replays with its own seed and --rounds 1
  --rounds N     default 1000: as many as there is time for
  --minutes M    no round begins after that; default 5
  --questions N  random questions for each interface in each state, default 6
  --short        only these steps: write, commit, write, kill, commit, compact
  --only CHECK   one of ${Object.keys(allChecks).join(', ')}; default all
  --readers      have PyIceberg, pyarrow and DuckDB read the committed files (needs Python 3; packages are installed once)
  --dir FOLDER   data; default a temporary directory`;

/** Throws with the problem in one line. */
export function parseModelOptions(args: readonly string[]): ModelOptions {
  const { values } = parseArgs({
    args: args.filter((argument) => argument !== '--'),
    options: {
      seed: { type: 'string' },
      rounds: { type: 'string', default: '1000' },
      minutes: { type: 'string', default: '5' },
      questions: { type: 'string', default: '6' },
      short: { type: 'boolean', default: false },
      only: { type: 'string' },
      readers: { type: 'boolean', default: false },
      dir: { type: 'string' },
    },
  });
  const minutes = Number(values.minutes);
  if (!(minutes >= 0)) throw new Error(`--minutes must be a number of at least 0, not "${values.minutes}"`);
  if (values.only !== undefined && !Object.hasOwn(allChecks, values.only))
    throw new Error(`--only must be one of ${Object.keys(allChecks).join(', ')}, not "${values.only}"`);
  return {
    seed: values.seed === undefined ? Math.floor(Math.random() * 2 ** 31) : wholeNumber('seed', values.seed),
    rounds: wholeNumber('rounds', values.rounds),
    minutes,
    questions: wholeNumber('questions', values.questions),
    isShort: values.short,
    only: values.only,
    readers: values.readers,
    dir: values.dir,
  };
}

function wholeNumber(name: string, text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new Error(`--${name} must be a whole number of at least 0, not "${text}"`);
  return value;
}
