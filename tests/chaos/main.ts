// Injects faults into SignalDB under load and checks its guarantees: npm run chaos -- --help
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readArguments } from '../../scripts/arguments.ts';
import { serviceNames } from '../system/ports.ts';
import type { Violation } from './checks/violations.ts';
import { faultKinds, type Target, traitsOf } from './faults/fault.ts';
import { problemWith } from './faults/possible.ts';
import { type ChaosOptions, parseOptions, usage } from './options.ts';
import { type RoundOptions, runRound } from './round.ts';

const options = readArguments(usage, parseOptions);
// The services have process groups of their own, so only the handlers of `exit` end them.
// The handlers stay installed: npm forwards Ctrl-C, and that second signal would otherwise abort the cleanup.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

const { faults, minutes, seed, spansPerSecond } = options;
const impossible = (options.kinds ?? faultKinds).flatMap((kind) => {
  const problem = problemWith(kind);
  return problem ? [{ kind, problem }] : [];
});
for (const { kind, problem } of impossible) console.error(`The fault "${kind}" is not possible: ${problem}.`);
if (options.kinds && impossible.length > 0) process.exit(2);
/** A short run has no time for a process that is stopped for minutes. */
const minutesMinForAway = 10;
const kinds =
  options.kinds ??
  faultKinds
    .filter((kind) => !impossible.some((other) => other.kind === kind))
    .filter((kind) => kind !== 'away' || minutes >= minutesMinForAway)
    .filter((kind) => kind !== 'disks' || options.acceptors > 1); // A single acceptor has no copies.
const dir = options.dir
  ? resolve(process.env.SIGNALDB_CALLER_DIR ?? process.cwd(), options.dir)
  : mkdtempSync(join(tmpdir(), 'signaldb-chaos-'));
mkdirSync(dir, { recursive: true });

/** With `all`, the single process gets this share of the faults and of the time. */
const singleShare = 0.2;

/** The clusters that are tested one after another. */
function roundsOf({ target, store }: ChaosOptions): RoundOptions[] {
  const common = { ...options, kinds, log: console.log };
  const share = target === 'all' ? singleShare : 1;
  const single: RoundOptions = {
    ...common,
    processes: 'one',
    store: store ?? 'local',
    targets: ['signaldb'],
    faults: Math.ceil(faults * share),
    minutes: minutes * share,
    dir: join(dir, 'single'),
  };
  const isForAll = target === 'all' || target === 'cluster';
  const services: readonly Target[] = isForAll
    ? [...serviceNames, 'runner', ...(store === 'local' ? [] : (['s3'] as const))]
    : [target as Target];
  const cluster: RoundOptions = {
    ...common,
    processes: 'five',
    store: store ?? 's3',
    targets: services,
    faults: target === 'all' ? faults - single.faults : faults,
    minutes: target === 'all' ? minutes - single.minutes : minutes,
    dir: join(dir, 'cluster'),
  };
  if (target === 'single') return [single];
  return target === 'all' ? [cluster, single] : [cluster];
}

console.log(
  `Seed ${seed}: ${faults} faults (${kinds.join(', ')}), ${spansPerSecond} spans a second. Data and logs: ${dir}`,
);
const rounds = roundsOf(options).filter(({ targets }) =>
  kinds.some((kind) => traitsOf(kind).targets.some((target) => targets.includes(target))),
);
if (rounds.length === 0) {
  console.error(`None of the faults ${kinds.join(', ')} is possible with --target ${options.target}.`);
  process.exit(2);
}
const violations: Violation[] = [];
for (const round of rounds) {
  console.log(`\n${round.processes === 'five' ? 'A cluster' : 'The single process'}: ${round.faults} faults`);
  try {
    violations.push(...(await runRound(round)));
  } catch (error) {
    violations.push(`the run could not be finished: ${(error as Error).stack}`);
  }
}
if (violations.length === 0) {
  rmSync(dir, { recursive: true, force: true });
  console.log('\nNothing acknowledged is missing, doubled or hidden.');
  process.exit(0);
}
const violationsShown = 50;
console.error(`\n${violations.length} violations:`);
for (const violation of violations.slice(0, violationsShown)) console.error(`  ${violation}`);
if (violations.length > violationsShown) console.error(`  … and ${violations.length - violationsShown} more`);
console.error(`
Data: ${dir}. Each process has its log in the directory "logs" there, with the times of the list above (UTC).
The same faults again: --seed ${seed} and the other flags as they were.`);
process.exit(1);
