// Counts the function calls and allocated bytes of ingest and queries, and fails if they exceed the baseline.
// `--update` writes the baseline instead. tests/system/work/README.md has the method.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { baselineOf, type Counts, compareWork, describeCount } from '../tests/system/work/baseline.ts';

const urlOf = (file: string) => new URL(`../tests/system/work/${file}`, import.meta.url);
const minutesMax = 10;

const nodeFlags = [
  // Optimized code allocates less, and is ready at a different moment in each run.
  '--no-opt',
  '--no-maglev',
  '--no-sparkplug',
  '--no-flush-bytecode',
  '--single-threaded-gc',
  '--no-incremental-marking',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--max-old-space-size=2048',
  `--import=${urlOf('fixed-machine.ts')}`,
  `--import=${urlOf('counter.ts')}`,
];

function count(): Counts {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-work-'));
  try {
    const { status, signal, error } = spawnSync(process.execPath, [...nodeFlags, fileURLToPath(urlOf('main.ts'))], {
      cwd: dir,
      // With one thread, operations on files end in the order in which they began.
      env: { UV_THREADPOOL_SIZE: '1', TZ: 'UTC' },
      stdio: 'inherit',
      timeout: minutesMax * 60_000,
    });
    if (error)
      throw new Error('the count did not finish. If a request waits for a timer, it never ends here', { cause: error });
    if (status !== 0) throw new Error(`the count ended with ${signal ?? `exit code ${status}`}`);
    return JSON.parse(readFileSync(join(dir, 'counts.json'), 'utf8'));
  } finally {
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  }
}

export async function main(args: string[]): Promise<void> {
  const { update } = parseArgs({ args, options: { update: { type: 'boolean' } } }).values;
  const file = urlOf('baseline.json');
  const baseline: Counts = JSON.parse(readFileSync(file, 'utf8'));
  const counts = count();
  for (const [step, work] of Object.entries(counts)) {
    const cell = (unit: 'calls' | 'bytes') => `${describeCount(work[unit], baseline[step]?.[unit])} ${unit}`;
    console.log(step.padEnd(14) + cell('calls').padStart(30) + cell('bytes').padStart(32));
  }
  if (update) return writeFileSync(file, `${JSON.stringify(baselineOf(counts), undefined, 2)}\n`);
  const problems = compareWork(counts, baseline);
  if (problems.length === 0) return;
  console.error(`\nThe work differs from the baseline:\n${problems.join('\n')}`);
  console.error('If that is intended, run "npm run bench work -- --update", and say why in the commit message.');
  process.exitCode = 1;
}
