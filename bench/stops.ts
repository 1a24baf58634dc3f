import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { cpuStall } from '../tests/chaos/checks/outages.ts';
import type { QueryOutcome } from '../tests/chaos/clients/query-load.ts';
import { userPath } from './program.ts';
import { hardware, markdown } from './report.ts';
import { type RedundantCluster, type Role, startRedundant } from './stops/redundant.ts';

const paired: readonly Role[] = ['router', 'querier', 'acceptor', 'writer', 'leader', 'follower'];
const roles: readonly Role[] = [...paired, 'runner'];
const allCases = [
  ...roles,
  ...paired.flatMap((first, i) => paired.slice(i + 1).map((second) => `${first}+${second}`)),
  'follower+follower',
  'runner+leader',
  'router+querier+acceptor+writer+runner+leader',
];
const kinds = [
  ...['OTLP gRPC', 'OTLP HTTP', 'remote write', 'Loki push'],
  ...['TraceQL', 'trace by id', 'LogQL', 'PromQL', 'SQL', 'Flight SQL'],
];
const delayMsMax = 2000;

export async function main(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      series: { type: 'string', default: '20000' },
      /** Seconds of load before the first stop. */
      warm: { type: 'string', default: '8' },
      /** A file for the logs of all processes. */
      log: { type: 'string' },
    },
  });
  const cases = (positionals.length > 0 ? positionals : allCases).map((name) => name.split('+') as Role[]);
  const unknown = cases.flat().find((role) => !roles.includes(role));
  if (unknown !== undefined) throw new Error(`"${unknown}" is no role. Join some of ${roles.join(', ')} with +.`);
  const logFile = values.log && userPath(values.log);
  if (logFile) writeFileSync(logFile, '');
  const log = (name: string, line: string) => logFile && appendFileSync(logFile, `${name} ${line}\n`);

  const dir = mkdtempSync(join(tmpdir(), 'signaldb-stops-'));
  const runners = cases.flat().includes('runner') ? 2 : 0;
  const system = await startRedundant({ dir, runners, series: Number(values.series), onLine: log });
  const failures: string[] = [];
  let longestMs = 0;
  try {
    await sleep(1000 * Number(values.warm));
    await system.settled();
    console.log(`${hardware()}; ${values.series} series. The longest request of each kind, in milliseconds:\n`);
    console.log(markdown([['stopped', 'requests', 'failed', ...kinds, 'CPU pressure']]));
    for (const stopped of [[], ...cases]) {
      const name = stopped.join('+') || 'nothing';
      const restart = () => system.restart(system.choose(stopped)).then(system.settled);
      log('bench', JSON.stringify({ time: new Date().toISOString(), msg: name }));
      const outcomes = await measure(system, name, stopped.length > 0 ? restart : () => sleep(3000));
      failures.push(...new Set(outcomes.flatMap(({ failure }) => (failure ? [`${name}: ${failure}`] : []))));
      longestMs = Math.max(longestMs, longest(outcomes));
    }
  } finally {
    await system.close();
    rmSync(dir, { recursive: true, force: true });
  }
  console.log(['', ...failures, `The longest request took ${longestMs} ms.`].join('\n'));
  if (failures.length > 0 || longestMs > delayMsMax) process.exitCode = 1;
}

const longest = (outcomes: readonly QueryOutcome[]): number =>
  Math.round(Math.max(0, ...outcomes.map(({ tookMs }) => tookMs)));

/** Prints a row. The CPU pressure is the share of the time in which some process waited for a core. */
async function measure(system: RedundantCluster, name: string, run: () => Promise<void>): Promise<QueryOutcome[]> {
  const [beganMs, stalledUs] = [performance.now(), await cpuStall()];
  const outcomes = await system.during(run);
  const percent = ((await cpuStall()) - stalledUs) / (performance.now() - beganMs) / 10;
  const failed = outcomes.filter(({ failure }) => failure !== undefined).length;
  const times = kinds.map((kind) => longest(outcomes.filter((outcome) => outcome.kind === kind)));
  console.log(`| ${[name, outcomes.length, failed, ...times, `${Math.round(percent)} %`].join(' | ')} |`);
  return outcomes;
}
