// `node scripts/compiled-program.ts` prints the path of the single process, compiled from this checkout's present sources.
// `npm start`, `npm run signaldb` and the benchmarks run it, so that they are as small and quick as an installed package.
// With `--services`, it prints the folder that has all services instead, or nothing if that can't be written.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
const hasServices = process.argv.includes('--services');
const builds = join(root, 'node_modules', '.cache', hasServices ? 'services' : 'program');

function* sourcesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.name === 'node_modules' || entry.name.endsWith('.test.ts')) continue;
    if (entry.isDirectory()) yield* sourcesIn(join(folder, entry.name));
    else yield join(folder, entry.name);
  }
}

const changedMs = (path: string): number => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;

/** Writing the mark of the calling process, which lives as long as its server, keeps a build from being deleted. */
const markUsed = (folder: string): void => writeFileSync(join(folder, `${process.ppid}.user`), '');

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Deletes the marks of processes that have ended, and returns whether any mark is left. */
function pruneMarks(folder: string): boolean {
  const marks = globSync('*.user', { cwd: folder });
  const ended = marks.filter((name) => !isAlive(Number.parseInt(name, 10)));
  for (const name of ended) rmSync(join(folder, name), { force: true });
  return ended.length < marks.length;
}

function compile(folder: string): void {
  const draft = mkdtempSync(`${folder}-`);
  markUsed(draft);
  console.error('Compiling SignalDB (once after each change of its sources) …');
  try {
    execFileSync(process.execPath, [join(root, 'scripts', 'build.ts'), hasServices ? 'tests' : 'signaldb', draft], {
      stdio: [0, 2, 2],
    });
    writeFileSync(join(draft, 'package.json'), '{ "type": "module" }');
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    // Another process may have compiled the same sources meanwhile.
    if (!existsSync(folder)) throw error;
  }
  // A running server loads parts of its build when it needs them.
  for (const other of readdirSync(builds).map((name) => join(builds, name)))
    if (other !== folder && !pruneMarks(other)) rmSync(other, { recursive: true, force: true });
}

const sources = ['packages', 'services', 'proto'].flatMap((name) => [...sourcesIn(join(root, name))]);
const tools = ['scripts/build.ts', 'scripts/direct-imports.ts', 'scripts/lean-imports.ts', 'pnpm-lock.yaml'].map(
  (path) => join(root, path),
);
const stamps = [...sources, ...tools].map(changedMs);
const folder = join(builds, createHash('sha256').update(stamps.join()).digest('hex').slice(0, 16));
try {
  mkdirSync(builds, { recursive: true });
  if (!existsSync(folder)) compile(folder);
  pruneMarks(folder);
  markUsed(folder);
  console.log(hasServices ? folder : join(folder, 'main.js'));
} catch (error) {
  if (!['EACCES', 'EPERM', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  console.error(`${builds} is not writable, so SignalDB runs from its sources, which takes more memory.`);
  if (!hasServices) console.log(join(root, 'services', 'signaldb', 'src', 'main.ts'));
}
