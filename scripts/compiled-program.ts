// `node scripts/compiled-program.ts` prints the path of the single process, compiled from this checkout's present sources.
// `npm start` and the benchmarks run it, so that they need as little memory as an installed package or an image.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
const builds = join(root, 'node_modules', '.cache', 'program');
/** A running server loads parts of its build when it needs them, so a new build doesn't replace the last ones. */
const buildsMax = 8;

function* sourcesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.name === 'node_modules' || entry.name.endsWith('.test.ts')) continue;
    if (entry.isDirectory()) yield* sourcesIn(join(folder, entry.name));
    else yield join(folder, entry.name);
  }
}

const changedMs = (path: string): number => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;

function compile(folder: string): void {
  console.error('Compiling SignalDB (once after each change of its sources) …');
  mkdirSync(builds, { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  try {
    execFileSync(process.execPath, [join(root, 'scripts', 'build.ts'), 'signaldb', draft], { stdio: [0, 2, 2] });
    writeFileSync(join(draft, 'package.json'), '{ "type": "module" }');
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    // Another process may have compiled the same sources meanwhile.
    if (!existsSync(folder)) throw error;
  }
  const all = readdirSync(builds).map((name) => join(builds, name));
  for (const old of all.sort((a, b) => changedMs(b) - changedMs(a)).slice(buildsMax))
    rmSync(old, { recursive: true, force: true });
}

const sources = ['packages', 'services', 'proto'].flatMap((name) => [...sourcesIn(join(root, name))]);
const stamps = [...sources, join(root, 'scripts', 'build.ts'), join(root, 'pnpm-lock.yaml')].map(changedMs);
const folder = join(builds, createHash('sha256').update(stamps.join()).digest('hex').slice(0, 16));
if (!existsSync(folder)) compile(folder);
console.log(join(folder, 'main.js'));
