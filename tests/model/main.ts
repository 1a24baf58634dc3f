// Writes random data with difficult values, and compares the answers of every reader with a plain filter over the
// input: `npm run model -- --help`
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readArguments } from '../../scripts/arguments.ts';
import { cacheDir, icebergVenv } from '../interop/iceberg-venv.ts';
import type { Venv } from '../interop/python-venv.ts';
import { allChecks } from './checks/all-checks.ts';
import type { Check } from './checks/context.ts';
import { checkFiles } from './checks/files.ts';
import type { Finding } from './finding.ts';
import { parseModelOptions, usage } from './options.ts';
import { runRound } from './round.ts';

const options = readArguments(usage, parseModelOptions);

/** Further findings of a round usually have the same causes as the first ones. */
const findingsShown = 20;

const { seed: firstSeed, rounds, minutes, questions, readers, only, isShort } = options;
const checks = only === undefined ? Object.values(allChecks) : [allChecks[only]!];
const dir = options.dir
  ? resolve(process.env.SIGNALDB_CALLER_DIR ?? process.cwd(), options.dir)
  : mkdtempSync(join(tmpdir(), 'signaldb-model-'));
const venv = readers ? await icebergVenv(cacheDir, console.log) : undefined;
const deadline = performance.now() + minutes * 60_000;
const failedSeeds: number[] = [];
let done = 0;

/** Other engines read only committed rows. */
const filesCheck =
  (readerVenv: Venv, folder: string): Check =>
  async (context) => {
    if (context.isCommitted) await checkFiles(context, readerVenv, folder);
  };

/** Returns true if every answer was right. */
async function tryRound(seed: number): Promise<boolean> {
  const folder = join(dir, String(seed));
  let findings = 0;
  const report = ({ through, question, difference }: Finding, state: string) => {
    if (++findings <= findingsShown) console.error(`FOUND ${through}, ${state}\n    ${question}\n    ${difference}`);
  };
  try {
    await runRound({
      seed,
      dir: folder,
      questions,
      ...(isShort && { steps: ['write', 'commit', 'write', 'kill', 'commit', 'compact'] as const }),
      report,
      log: console.log,
      checks: [...checks, ...(venv ? [filesCheck(venv, join(folder, 'readers'))] : [])],
    });
  } catch (error) {
    findings++;
    console.error(`FOUND the round could not be finished: ${(error as Error).stack}`);
  }
  const flags = `--seed ${seed} --rounds 1 --questions ${questions}${isShort ? ' --short' : ''}`;
  if (findings === 0) rmSync(folder, { recursive: true, force: true });
  else console.error(`${findings} findings. Data and log: ${folder}. Again: npm run model -- ${flags}`);
  return findings === 0;
}

console.log(`Seed ${firstSeed}`);
for (let seed = firstSeed; done < rounds && (done === 0 || performance.now() < deadline); seed++, done++)
  if (!(await tryRound(seed))) failedSeeds.push(seed);
if (failedSeeds.length > 0) {
  console.error(`${failedSeeds.length} of ${done} rounds had wrong answers, with the seeds ${failedSeeds.join(', ')}.`);
  process.exit(1);
}
rmSync(dir, { recursive: true, force: true });
console.log(`${done} rounds: every answer was right.`);
