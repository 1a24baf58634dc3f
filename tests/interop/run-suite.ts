// Runs one suite for run.ts, and sends it the error if the suite fails: run-suite.ts NAME [--short]
import { inspect } from 'node:util';
import { cacheDir } from './iceberg-venv.ts';
import type { Suite } from './suite.ts';

const [name, flag] = process.argv.slice(2);
try {
  const suite: Suite = await import(`./suites/${name}.ts`);
  await suite.run({ cacheDir, isShort: flag === '--short', log: (line) => console.log(`  ${line}`) });
  process.exit(0);
} catch (error) {
  process.send!(inspect(error, { depth: 5 }), () => process.exit(1));
}
