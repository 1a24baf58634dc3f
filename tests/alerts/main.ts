// Runs histories of alerts under random faults. See README.md.
import { parseArgs } from 'node:util';
import { readArguments } from '../../scripts/arguments.ts';
import { describe, violationsOf } from './oracle.ts';
import { plantBug, plantedBugs } from './planted-bugs.ts';
import { scenarioOf } from './scenario.ts';

const usage = `npm run simulate:alerts -- [flags]

Runs the rules' real scheduler, state machines and notifier on a simulated clock, under random faults.
Ends with exit code 1 at the first page that is lost, late or false.

  --seed N        the first history; each later one has the next seed. Default: the variable SEED, or 1
  --histories N   default 1000; 1 with a seed
  --plant NAME    changes a line of the code first, to see that the simulation notices. There are: ${Object.keys(plantedBugs).join(', ')}
  --help          this`;

const options = { seed: { type: 'string' }, histories: { type: 'string' }, plant: { type: 'string' } } as const;
const flags = readArguments(usage, (args) => parseArgs({ args, options }).values);
const givenSeed = flags.seed ?? process.env.SEED;
const first = Number(givenSeed ?? 1);
const histories = Number(flags.histories ?? (givenSeed === undefined ? 1000 : 1));
if (!Number.isSafeInteger(first) || !Number.isSafeInteger(histories)) {
  console.error('--seed and --histories are whole numbers.');
  process.exit(2);
}
if (flags.plant !== undefined) plantBug(flags.plant);
// Imported late, so that a planted bug is included.
const { observe } = await import('./world.ts');

let deliveries = 0;
for (let seed = first; seed < first + histories; seed++) {
  const scenario = scenarioOf(seed);
  const seen = await observe(scenario);
  const violations = violationsOf(scenario, seen);
  deliveries += seen.deliveries.length;
  if (violations.length === 0) continue;
  console.log(`${describe(scenario, seen)}\n\nFAILED with seed ${seed}: ${violations.join('\n')}`);
  process.exit(1);
}
console.log(`${histories} histories with ${deliveries} deliveries have kept the promise.`);
