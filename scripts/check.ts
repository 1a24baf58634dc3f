// `npm run check`: types, lint and format, the direction of imports, generated code, and the linters of other
// languages. `--fix` corrects what can be corrected automatically.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { importFaults } from './imports.ts';

const root = join(import.meta.dirname, '..');
const fix = process.argv.includes('--fix');
const bin = (name: string) => join(root, 'node_modules', '.bin', name);

function run(title: string, command: string, args: string[]): boolean {
  console.log(`• ${title}`);
  return spawnSync(command, args, { cwd: root, stdio: 'inherit' }).status === 0;
}

function checkImports(): boolean {
  console.log('• import direction');
  const faults = importFaults(root);
  for (const fault of faults) console.error(`  ${fault}`);
  return faults.length === 0;
}

/**
 * The file that remembers which types were checked, so that the next run checks only what has changed. After a new
 * installation, everything is checked.
 */
function checkedTypes(): string {
  const installed = readFileSync(join(root, 'node_modules', '.signaldb-installed'), 'utf8');
  return join('node_modules', '.cache', `types-${installed.slice(-12)}.tsbuildinfo`);
}

const results = [
  run('lint and format', bin('biome'), ['check', '--error-on-warnings', ...(fix ? ['--write'] : [])]),
  checkImports(),
  run('types', bin('tsc'), ['--incremental', '--tsBuildInfoFile', checkedTypes()]),
  run('types of the console', bin('tsc'), ['--project', 'packages/console/src/web']),
  run('generated code', process.execPath, ['scripts/gen.ts', '--check']),
  run('Python, Go and shell', process.execPath, ['scripts/lint/main.ts']),
];
if (results.includes(false)) {
  const hint = fix ? 'Correct what is listed above by hand.' : '"npm run fix" corrects format and simple lint.';
  console.error(`The check failed. ${hint}`);
  process.exit(1);
}
console.log('All checks passed.');
