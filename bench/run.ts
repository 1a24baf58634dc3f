// `npm run bench <name> [options]`: runs `main` of bench/<name>.ts. Files without an exported `main` aren't benchmarks.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { presetNames, withPreset } from './presets.ts';

interface Benchmark {
  main(args: string[]): Promise<void>;
}

const benchmarks = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.ts') && /^export async function main\(/m.test(read(file)))
  .map((file) => basename(file, '.ts'))
  .concat(presetNames)
  .sort();

const [name, args] = withPreset(process.argv[2] ?? '', process.argv.slice(3));
if (!name || !benchmarks.includes(name)) {
  console.error(
    `${name ? `There is no benchmark "${name}".` : 'Usage: npm run bench <name>.'} There are: ${benchmarks.join(', ')}.`,
  );
  process.exit(2);
}
const { main } = (await import(join(import.meta.dirname, `${name}.ts`))) as Benchmark;
try {
  await main(args);
} catch (error) {
  if (!String((error as NodeJS.ErrnoException).code).startsWith('ERR_PARSE_ARGS_')) throw error;
  console.error(`${(error as Error).message}. The flags are at the beginning of \`main\` in bench/${name}.ts.`);
  process.exit(2);
}

function read(file: string): string {
  return readFileSync(join(import.meta.dirname, file), 'utf8');
}
