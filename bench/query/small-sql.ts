// Measures what the smallest SQL statement costs the server, through Python's ADBC driver.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../../tests/interop/iceberg-venv.ts';
import { pythonVenv } from '../../tests/interop/python-venv.ts';
import { adbcPackages, Peer } from '../flight/peers.ts';
import { startSystem } from '../kit/system.ts';
import { runTimeMsOf } from '../process-usage.ts';
import { figure } from '../report.ts';

const statementsPerRound = 300;
/** V8 compiles during these. */
const warmUpRounds = 3;

/** The CPU time of a process and of those that it has started, in milliseconds. */
function familyTimeMs(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
  return [pid, ...children].reduce((sum, own) => sum + runTimeMsOf(own), 0);
}

/** Returns a sentence with the result. */
export async function measureSmallSql(): Promise<string> {
  const { python } = await pythonVenv(cacheDir, adbcPackages, console.error);
  const system = await startSystem();
  const adbc = new Peer(python, [join(import.meta.dirname, 'adbc_statements.py'), system.flightLocation]);
  let asked = 0;
  const round = async (sqlOf: () => string): Promise<string> => {
    const [cpuMs, beganMs] = [familyTimeMs(system.pid), performance.now()];
    const { rows } = await adbc.ask<{ rows: number }>({
      statements: Array.from({ length: statementsPerRound }, sqlOf),
    });
    if (rows !== statementsPerRound) throw new Error(`${statementsPerRound} statements returned ${rows} rows`);
    const [cpu, time] = [familyTimeMs(system.pid) - cpuMs, performance.now() - beganMs];
    return `${figure(cpu / rows)} ms of CPU in ${figure(time / rows)} ms`;
  };
  try {
    for (let i = 0; i < warmUpRounds; i++) await round(() => `SELECT ${++asked}`);
    const firstTime = await round(() => `SELECT ${++asked}`);
    return `SELECT 1 through ADBC: ${await round(() => 'SELECT 1')}. With another number each time: ${firstTime}.`;
  } finally {
    adbc.stop();
    await system.stop();
  }
}
