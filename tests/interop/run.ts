// Runs the interoperability suites one after another: `npm run test:interop [-- suite…]`. Every file in suites/ is one.
// `--quick` selects those that every change has to pass, in their short forms, and `--slow` the others.
// `--short` runs the short forms of the named ones, and `--list` only prints the names. The variable SKIP_SUITE lists
// those to leave out, with commas.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { interopSuite, passesToRecord } from '../../scripts/passes/passes.ts';
import { cacheDir } from './iceberg-venv.ts';
import { notRunStatus, type Suite } from './suite.ts';

/** Suites that `.ci/run` leaves out. They take long or need a peer's path, and others guard the same promises. */
const releaseSuites = [
  'adbc',
  'adbc-go',
  'applications',
  'azure',
  'chart-collector',
  'grpc',
  'iceberg-java',
  'iceberg-kit',
  'import-loki',
  'import-prometheus',
  'install-git',
  'ipc-go',
  'ipc-java',
  'ipc-rust',
  'jdbc',
  'manual-backup',
  'manual-data',
  'manual-laptop',
  'manual-on-call',
  'objectives',
  'primary-keys',
  'prometheus-large',
  'prometheus-pair',
  'promql-random',
  'release',
  'rules',
  'skaffold',
];

/** The errors of the suites that have failed, by their names. */
const errors = new Map<string, string>();

const passes = passesToRecord();

/** Each suite has a process of its own, because some measure their memory. */
async function runSuite({ name }: Suite): Promise<void> {
  const began = performance.now();
  console.log(`${name} …`);
  const flags = process.argv.includes('--quick') || process.argv.includes('--short') ? ['--short'] : [];
  const child = fork(join(import.meta.dirname, 'run-suite.ts'), [name, ...flags]);
  child.on('message', (error) => errors.set(name, String(error)));
  const [code, signal] = await once(child, 'close');
  if (code !== 0 && !errors.has(name)) errors.set(name, `its process ended with ${signal ?? `exit code ${code}`}`);
  passes?.record(interopSuite(name), { hasPassed: code === 0, isShortRun: flags.length > 0 });
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(code === 0 ? `${name}: passed in ${seconds} s` : `${name}: FAILED\n${errors.get(name)}`);
}

const folder = join(import.meta.dirname, 'suites');
const suites = (await readdir(folder)).sort().flatMap((file) => /(.*)\.ts$/.exec(file)?.[1] ?? []);
const quickSuites = suites.filter((name) => !releaseSuites.includes(name));
const groups: Record<string, string[]> = { '--quick': quickSuites, '--slow': releaseSuites };
const args = process.argv.slice(2).filter((arg) => arg !== '--list' && arg !== '--short');
const wanted = args.flatMap((name) => groups[name] ?? [name]);
const unknown = wanted.filter((name) => !suites.includes(name));
if (unknown.length > 0) {
  console.error(`There is no suite ${unknown.join(', ')}. There are: ${suites.join(', ')}.`);
  process.exit(2);
}
const chosen = suites.filter(
  (name) => (wanted.length === 0 || wanted.includes(name)) && !process.env.SKIP_SUITE?.split(',').includes(name),
);
if (process.argv.includes('--list')) {
  console.log(chosen.join('\n'));
  process.exit(0);
}
await mkdir(cacheDir, { recursive: true });
const notRun: string[] = [];
for (const name of chosen) {
  const suite: Suite = await import(join(folder, `${name}.ts`));
  const missing = Object.entries(suite.needs ?? {}).filter(([variable]) => !process.env[variable]);
  for (const [variable, what] of missing) console.log(`${suite.name}: not run; set ${variable} to the path of ${what}`);
  if (missing.length > 0) notRun.push(suite.name);
  else await runSuite(suite);
}
// The causes are repeated last, because the end of a long log is what gets read.
for (const [name, error] of errors) console.log(`${name} has failed:`, error);
const failed = [...errors.keys()];
console.log(`${chosen.length - failed.length - notRun.length} of ${chosen.length} suites passed`);
if (failed.length > 0) console.log(`FAILED: ${failed.join(', ')}`);
if (notRun.length > 0) console.log(`NOT RUN: ${notRun.join(', ')}`);
if (failed.length > 0) process.exit(1);
process.exit(notRun.length > 0 ? notRunStatus : 0);
