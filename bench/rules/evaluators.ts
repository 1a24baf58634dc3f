// The databases that evaluate rules in the benchmark. Both start without rules, and have their default settings.
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clockBackFor } from '../fleet/timeline.ts';
import { clockBackFlag } from '../kit/clock.ts';
import { startSystem } from '../kit/system.ts';
import { type Database, startPeer } from '../metrics/databases.ts';

export interface Evaluator extends Pick<Database, 'name' | 'pid' | 'remoteWriteUrl' | 'apiUrl' | 'stop'> {
  /** How far its clock is behind the machine's. */
  readonly clockBackMs: number;
  /** Replaces its rules. */
  load(groups: readonly object[]): Promise<void>;
  /** What it has counted about the rules that it has. */
  counts(): Promise<{ evaluations: number; failures: number; missed: number }>;
}

/** Both name their metrics alike. */
async function countsAt(url: string, prefix: string) {
  const text = await (await fetch(`${url}/metrics`)).text();
  const total = (name: string) =>
    [...text.matchAll(new RegExp(`^${prefix}_rule_${name}_total\\b.* (\\S+)$`, 'gm'))].reduce(
      (sum, [, value]) => sum + Number(value),
      0,
    );
  return {
    evaluations: total('evaluations'),
    failures: total('evaluation_failures'),
    missed: total('group_iterations_missed'),
  };
}

async function writeRules(file: string, groups: readonly object[]): Promise<void> {
  await writeFile(`${file}.new`, JSON.stringify({ groups }));
  await rename(`${file}.new`, file);
}

export async function startSignaldbEvaluator(): Promise<Evaluator> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-rules-'));
  // The run begins 25 minutes into an hour, so no hour ends during it, whatever the time of day is.
  const clockBackMs = clockBackFor(Date.now(), 25 * 60_000);
  const system = await startSystem({ env: { SIGNALDB_RULES_FILES: dir }, nodeFlags: [clockBackFlag(clockBackMs)] });
  return {
    name: 'SignalDB',
    pid: system.pid,
    clockBackMs,
    remoteWriteUrl: `${system.otlpHttpUrl}/api/v1/write`,
    apiUrl: `${system.tempoUrl}/prometheus`,
    load: (groups) => writeRules(join(dir, 'rules.json'), groups),
    counts: () => countsAt(system.opsUrl, 'signaldb'),
    stop: () => system.stop().finally(() => rm(dir, { recursive: true, force: true })),
  };
}

export async function startPrometheusEvaluator(program: string): Promise<Evaluator> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-prometheus-'));
  const database = await startPeer('prometheus', program, dir);
  return {
    ...database,
    clockBackMs: 0,
    async load(groups) {
      await writeRules(join(dir, 'rules.json'), groups);
      await writeFile(join(dir, 'config.yaml'), JSON.stringify({ rule_files: ['rules.json'] }));
      process.kill(database.pid, 'SIGHUP');
    },
    counts: () => countsAt(database.apiUrl, 'prometheus'),
  };
}
