// `npm run bench query -- --summaries`: metrics and lists of spans, before and after maintenance has built their summaries.
// Each request follows a restart of its own, and is compared with SQL.
import { globSync } from 'node:fs';
import { startSystem } from '../kit/system.ts';
import { untilIdle } from '../process-usage.ts';
import { figure, hardware, printTable } from '../report.ts';
import type { TraceRequestsOptions } from '../spans.ts';
import { waitFor } from '../subjects/wait-for.ts';
import { ask } from './measure.ts';
import type { Question } from './questions.ts';
import { storeSpans, withoutMaintenance } from './scan.ts';
import { sqlOf } from './sql-checks.ts';

/** Returns what is wrong with the results. */
export async function measureSummaries(load: TraceRequestsOptions, questions: readonly Question[]): Promise<string[]> {
  const problems: string[] = [];
  let system = await startSystem();
  const { dir } = system;
  const hasSummaries = async () => globSync('warehouse/**/*.summaries', { cwd: dir }).length > 0;
  async function restart(env: Readonly<Record<string, string>>): Promise<void> {
    await system.end();
    system = await startSystem({ dir, env });
  }
  async function askAll(): Promise<number[]> {
    await untilIdle(system, 2000);
    const timesMs: number[] = [];
    for (const question of questions) {
      await restart(withoutMaintenance);
      const response = await ask({ ...system, name: 'SignalDB' }, question, question.url);
      timesMs.push(response.ms);
      const found = await question.check(response, sqlOf(system.tempoUrl));
      if (found.length > 0) problems.push(`${question.name}: ${found.slice(0, 5).join('; ')}`);
    }
    return timesMs;
  }
  try {
    await storeSpans(system, load);
    const scannedMs = await askAll();
    if (await hasSummaries()) throw new Error('a table of this size gets summaries unasked; use fewer --spans');
    // The queries have asked for summaries.
    await restart({ SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '500' });
    await waitFor('summaries', hasSummaries);
    const summarizedMs = await askAll();
    console.log(`\n${hardware()}.`);
    printTable([
      ['cold, ms', 'without summaries', 'with summaries'],
      ...questions.map(({ name }, i) => [name, figure(scannedMs[i]!), figure(summarizedMs[i]!)]),
    ]);
    return problems;
  } finally {
    await system.stop();
  }
}
