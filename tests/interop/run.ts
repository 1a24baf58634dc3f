// Runs the interoperability suites one after another: `npm run test:interop [-- suite…]`. Every file in suites/ is one.
// `--quick` selects those that every change has to pass, and `--slow` the others.
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDir } from './iceberg-venv.ts';
import type { Suite } from './suite.ts';

/** Suites that take long, mostly to download or compile their clients. `npm run test:release` runs them. */
const slowSuites = [
  'adbc-go',
  'console',
  'examples',
  'grpc',
  'iceberg-java',
  'iceberg-kit',
  'install',
  'install-git',
  'install-libraries',
  'ipc-go',
  'ipc-java',
  'ipc-pyarrow',
  'ipc-rust',
  'jdbc',
  'loki-senders',
  'opentelemetry',
  'pipeline-kills',
  'prometheus',
  'promql-random',
  'promql-scripts',
  'pipeline-examples',
  'signaldb-sql',
  'spark',
  'trino',
];

async function loadSuites(): Promise<Suite[]> {
  const folder = join(import.meta.dirname, 'suites');
  const files = (await readdir(folder)).filter((file) => file.endsWith('.ts')).sort();
  return Promise.all(files.map((file) => import(join(folder, file)) as Promise<Suite>));
}

async function runSuite(suite: Suite): Promise<boolean> {
  const began = performance.now();
  console.log(`${suite.name} …`);
  try {
    await suite.run({ cacheDir, log: (line) => console.log(`  ${line}`) });
    console.log(`${suite.name}: passed in ${((performance.now() - began) / 1000).toFixed(1)} s`);
    return true;
  } catch (error) {
    console.error(error);
    console.log(`${suite.name}: FAILED`);
    return false;
  }
}

const suites = await loadSuites();
const quickSuites = suites.map(({ name }) => name).filter((name) => !slowSuites.includes(name));
const groups: Record<string, string[]> = { '--quick': quickSuites, '--slow': slowSuites };
const wanted = process.argv.slice(2).flatMap((name) => groups[name] ?? [name]);
const unknown = wanted.filter((name) => !suites.some((suite) => suite.name === name));
if (unknown.length > 0) {
  console.error(`There is no suite ${unknown.join(', ')}. There are: ${suites.map(({ name }) => name).join(', ')}.`);
  process.exit(2);
}
await mkdir(cacheDir, { recursive: true });
let failed = 0;
let skipped = 0;
const chosen = suites.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
for (const suite of chosen) {
  const missing = Object.entries(suite.needs ?? {}).filter(([variable]) => !process.env[variable]);
  for (const [variable, what] of missing) console.log(`${suite.name}: not run; set ${variable} to the path of ${what}`);
  // A suite that was asked for by its name must not pass without running.
  if (missing.length > 0 && !process.argv.includes(suite.name)) skipped++;
  else if (missing.length > 0 || !(await runSuite(suite))) failed++;
}
console.log(`${chosen.length - failed - skipped} passed, ${failed} failed${skipped > 0 ? `, ${skipped} not run` : ''}`);
process.exit(failed > 0 ? 1 : 0);
