// Runs the interoperability suites one after another: `npm run test:interop [-- suite…]`. Every file in suites/ is one.
// `--quick` selects those that every change has to pass, in their short forms, and `--slow` the others.
// `--list` only prints the names.
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDir } from './iceberg-venv.ts';
import { notRunStatus, type Suite } from './suite.ts';

/** Suites that `.ci/run` leaves out. They take long or need a peer's path, and others guard the same promises. */
const releaseSuites = [
  'adbc-go',
  'grpc',
  'iceberg-java',
  'iceberg-kit',
  'import-loki',
  'install-git',
  'ipc-go',
  'ipc-java',
  'ipc-rust',
  'jdbc',
  'promql-random',
];

async function loadSuites(): Promise<Suite[]> {
  const folder = join(import.meta.dirname, 'suites');
  const files = (await readdir(folder)).filter((file) => file.endsWith('.ts')).sort();
  return Promise.all(files.map((file) => import(join(folder, file)) as Promise<Suite>));
}

/** The errors of the suites that have failed, by their names. */
const errors = new Map<string, unknown>();

async function runSuite(suite: Suite): Promise<void> {
  const began = performance.now();
  console.log(`${suite.name} …`);
  try {
    await suite.run({ cacheDir, isShort: process.argv.includes('--quick'), log: (line) => console.log(`  ${line}`) });
    console.log(`${suite.name}: passed in ${((performance.now() - began) / 1000).toFixed(1)} s`);
  } catch (error) {
    errors.set(suite.name, error);
    console.log(`${suite.name}: FAILED`);
  }
}

const suites = await loadSuites();
const quickSuites = suites.map(({ name }) => name).filter((name) => !releaseSuites.includes(name));
const groups: Record<string, string[]> = { '--quick': quickSuites, '--slow': releaseSuites };
const args = process.argv.slice(2).filter((arg) => arg !== '--list');
const wanted = args.flatMap((name) => groups[name] ?? [name]);
const unknown = wanted.filter((name) => !suites.some((suite) => suite.name === name));
if (unknown.length > 0) {
  console.error(`There is no suite ${unknown.join(', ')}. There are: ${suites.map(({ name }) => name).join(', ')}.`);
  process.exit(2);
}
const chosen = suites.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
if (process.argv.includes('--list')) {
  console.log(chosen.map(({ name }) => name).join('\n'));
  process.exit(0);
}
await mkdir(cacheDir, { recursive: true });
const notRun: string[] = [];
for (const suite of chosen) {
  const missing = Object.entries(suite.needs ?? {}).filter(([variable]) => !process.env[variable]);
  for (const [variable, what] of missing) console.log(`${suite.name}: not run; set ${variable} to the path of ${what}`);
  if (missing.length > 0) notRun.push(suite.name);
  else await runSuite(suite);
}
// The causes come last, because the end of a long log is what gets read.
for (const [name, error] of errors) console.log(`${name} has failed:`, error);
const failed = [...errors.keys()];
console.log(`${chosen.length - failed.length - notRun.length} of ${chosen.length} suites passed`);
if (failed.length > 0) console.log(`FAILED: ${failed.join(', ')}`);
if (notRun.length > 0) console.log(`NOT RUN: ${notRun.join(', ')}`);
if (failed.length > 0) process.exit(1);
process.exit(notRun.length > 0 ? notRunStatus : 0);
