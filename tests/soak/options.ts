import { parseArgs } from 'node:util';
import { measureNames, measures } from './measures.ts';

export interface SoakOptions {
  readonly minutes: number;
  readonly spansPerSecond: number;
  /** Undefined means a temporary folder, which is removed if there are no problems. */
  readonly dir: string | undefined;
  /** Runs honest clients beside hostile ones, instead of the constant load. */
  readonly hostile: boolean;
  /** Without authentication, so that everyone may do everything. */
  readonly open: boolean;
  /** Only attacks whose name contains this text. */
  readonly only: string | undefined;
  /** Runs ingest at full speed and heavy queries within this limit, instead of the constant load. */
  readonly memoryBytes: number | undefined;
  readonly processes: 'one' | 'five';
  /** Ages each of these installations for so many days, instead of the constant load. */
  readonly days: number | undefined;
  readonly agedProcesses: readonly ('one' | 'five')[];
  readonly pods: number;
  /** Measures what so many commits leave in memory, instead of the constant load. */
  readonly commits: number | undefined;
  /** A folder that keeps the spans which are stored before such a run. */
  readonly stored: string | undefined;
}

const measureLines = measureNames
  .map((name) => `  ${measures[name].title.padEnd(14)} ${measures[name].meaning}`)
  .join('\n');

export const usage = `npm run soak -- [flags]

Runs the single process under a steady load of spans, with queries, and samples what it uses. A value has to level off: after the
first third of the time it may not grow by more than its tolerance. Exit code 1 when one does, when a request fails, when more than one
query in a hundred fails, or when a span is missing in the end. Intervals of maintenance and retention are shortened in proportion to
the run, so that each comes round many times. Needs Linux.

  --minutes N    default 60; 3 are enough to find fast leaks
  --rate N       spans a second, default 15000
  --dir FOLDER   data, the log and samples.json; default a temporary directory

npm run soak -- --days N [--one | --five] [--pods N]

Ages the single process, and then the separate services, by stepping their clock. Each day has 200 new pods, all signals, rules, a
pipeline and queries. All counts have to be exact, and from day 10 on, nothing may grow.

npm run soak -- --commits N [--five]

Commits so many times under a stepping clock, with a query each. Memory may grow only by what the budget's parts report.

npm run soak -- --hostile [--minutes N] [--open] [--only ATTACK]

Runs the single process with authentication, honest clients, and beside them clients without credentials who attack every port: stalled
uploads, slow readers, resets, floods of connections, large headers, gzip bombs, malformed messages. Honest clients may see no error and
not much longer times, and the memory has to come back. Default 30 minutes; 3 are enough for a first look. With --open there is no
authentication, so that the attacks get further.

npm run soak -- --memory MIB [--minutes N] [--five] [--stored FOLDER]

Stores 3 million spans. Then it runs ingest at full speed, compare() and heavy SQL within a memory limit: that of a control group, as in
a container, if one can be created, otherwise memory.bytesMax. No process may be killed, rejected requests must be accepted later, and
a query that fails must name a setting. Default 10 minutes. With --five, each service is a process with that limit. --stored keeps the 3
million spans in a directory for further runs.

What is sampled:
${measureLines}`;

/** Throws with the problem in one line. */
export function parseOptions(args: readonly string[]): SoakOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: { type: 'string' },
      rate: { type: 'string', default: '15000' },
      dir: { type: 'string' },
      hostile: { type: 'boolean', default: false },
      open: { type: 'boolean', default: false },
      only: { type: 'string' },
      memory: { type: 'string' },
      five: { type: 'boolean', default: false },
      stored: { type: 'string' },
      days: { type: 'string' },
      one: { type: 'boolean', default: false },
      pods: { type: 'string', default: '200' },
      commits: { type: 'string' },
    },
  });
  return {
    minutes: positive('minutes', values.minutes ?? (values.hostile ? '30' : values.memory ? '10' : '60')),
    spansPerSecond: positive('rate', values.rate),
    dir: values.dir,
    hostile: values.hostile,
    open: values.open,
    only: values.only,
    memoryBytes: values.memory === undefined ? undefined : Math.round(positive('memory', values.memory)) * 2 ** 20,
    processes: values.five ? 'five' : 'one',
    stored: values.stored,
    days: values.days === undefined ? undefined : positive('days', values.days),
    agedProcesses: (['one', 'five'] as const).filter((kind) => values[kind] || !(values.one || values.five)),
    pods: Math.ceil(positive('pods', values.pods)),
    commits: values.commits === undefined ? undefined : Math.ceil(positive('commits', values.commits)),
  };
}

function positive(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new Error(`--${name} is a number above 0, not "${text}"`);
  return value;
}
