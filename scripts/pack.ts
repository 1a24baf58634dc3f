// Creates npm packages of the libraries as tarballs: npm run pack -- --help
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { readArguments } from './arguments.ts';
import { writeSharedEntries } from './shared-entries.ts';

const root = join(import.meta.dirname, '..');
const usage = `npm run pack [-- FOLDER]

Creates npm packages of the libraries as tarballs in the directory; default dist/packages. Sources are compiled to JavaScript with
declarations. Each tarball contains the SignalDB packages that it needs, so it installs alone.
"npm pack" creates the package of the server.`;

const { positionals } = readArguments(usage, (args) => parseArgs({ args, options: {}, allowPositionals: true }));
const target = resolve(process.env.SIGNALDB_CALLER_DIR ?? root, positionals[0] ?? join(root, 'dist', 'packages'));
const libraries = ['proto', 'grpc', 'flight', 'flight-sql', 'protocol', 'client', 'component', 'raft'].map(
  (name) => `@signaldb/${name}`,
);

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly exports: Record<string, string>;
  /** Fewer exports for the tarball than the services have. */
  readonly publishConfig?: Pick<Manifest, 'exports'>;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
  readonly engines?: Record<string, string>;
}

const isGenerated = (name: string): boolean => name === '@signaldb/proto';
const folderOf = (name: string): string =>
  isGenerated(name) ? 'proto' : dirname(globSync(`packages/{,*/}${basename(name)}/package.json`, { cwd: root })[0]!);
const sourcesOf = (name: string): string => (isGenerated(name) ? 'gen' : 'src');
const isOwn = (name: string): boolean => name.startsWith('@signaldb/');

function manifestOf(name: string): Manifest {
  const { publishConfig, ...manifest }: Manifest = JSON.parse(
    readFileSync(join(root, folderOf(name), 'package.json'), 'utf8'),
  );
  return { ...manifest, ...publishConfig };
}

/** The packages of this repository that a package needs, directly or through others. */
function ownDependencies(name: string): string[] {
  const direct = Object.keys(manifestOf(name).dependencies ?? {}).filter(isOwn);
  return [...new Set([...direct, ...direct.flatMap(ownDependencies)])];
}

function run(command: string, args: string[], cwd: string): void {
  const { status, stdout } = spawnSync(command, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed\n${stdout}`);
}

function compile(names: readonly string[], into: string): void {
  const options = {
    extends: join(root, 'tsconfig.base.json'),
    compilerOptions: {
      noEmit: false,
      declaration: true,
      rootDir: root,
      outDir: into,
      typeRoots: [join(root, 'node_modules/@types')],
    },
    include: names.flatMap((name) =>
      Object.values(manifestOf(name).exports).map((file) => join(root, folderOf(name), file.replace('*', '**/*'))),
    ),
  };
  const config = join(into, 'tsconfig.json');
  writeFileSync(config, JSON.stringify(options));
  run(join(root, 'node_modules', '.bin', 'tsc'), ['-p', config], root);
}

/** Puts the compiled package into a folder, with a manifest that has no dependencies. */
async function stage(name: string, compiled: string, folder: string): Promise<void> {
  const { dependencies: _, devDependencies: __, exports, ...manifest } = manifestOf(name);
  const source = join(root, folderOf(name));
  cpSync(join(compiled, folderOf(name), sourcesOf(name)), join(folder, 'dist'), { recursive: true });
  if (existsSync(join(source, 'README.md'))) cpSync(join(source, 'README.md'), join(folder, 'README.md'));
  cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));

  const stemOf = (file: string) => file.replace(/^\.\/(?:gen|src)\//, '').replace(/\.ts$/, '');
  // The generated code has no classes and no state, so its copies needn't be shared.
  const script = isGenerated(name) ? '.js' : '.shared.js';
  if (!isGenerated(name))
    await writeSharedEntries({
      name,
      source,
      dist: join(folder, 'dist'),
      stems: [...new Set(Object.values(exports).map(stemOf))],
    });
  const entries = Object.entries(exports).map(([entry, file]) => [
    entry,
    { types: `./dist/${stemOf(file)}.d.ts`, default: `./dist/${stemOf(file)}${script}` },
  ]);
  const staged = { ...manifest, exports: Object.fromEntries(entries), files: ['dist'] };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(staged, undefined, 2));
}

/**
 * The dependencies of a tarball. SignalDB's own packages are inside it, because their names belong to another project
 * on npm. It lists what they need from npm as its own dependencies.
 */
function dependenciesOf(name: string): object {
  const bundled = ownDependencies(name).map(manifestOf);
  const all = [manifestOf(name), ...bundled];
  const fromNpm = all.flatMap(({ dependencies = {} }) => Object.entries(dependencies)).filter(([used]) => !isOwn(used));
  const { 'apache-arrow': arrow, ...others } = Object.fromEntries(fromNpm.map(([used, at]) => [used, `^${at}`]));
  return {
    dependencies: { ...others, ...Object.fromEntries(bundled.map((own) => [own.name, own.version])) },
    bundleDependencies: bundled.map((own) => own.name),
    // Its classes are part of the packages' interfaces, so all of them must use the same installation.
    ...(arrow && { peerDependencies: { 'apache-arrow': arrow } }),
    engines: all.find(({ engines }) => engines)?.engines,
  };
}

const work = mkdtempSync(join(tmpdir(), 'pack-'));
try {
  const names = [...new Set([...libraries, ...libraries.flatMap(ownDependencies)])];
  compile(names, work);
  for (const name of names) await stage(name, work, join(work, 'staged', name));
  mkdirSync(target, { recursive: true });
  for (const name of libraries) {
    const folder = join(work, 'packed', name);
    cpSync(join(work, 'staged', name), folder, { recursive: true });
    for (const own of ownDependencies(name))
      cpSync(join(work, 'staged', own), join(folder, 'node_modules', own), { recursive: true });
    const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, ...dependenciesOf(name) }, undefined, 2));
  }
  const folders = libraries.map((name) => join(work, 'packed', name));
  run('npm', ['pack', '--pack-destination', target, '--loglevel', 'error', ...folders], work);
  for (const name of libraries) console.log(`${name} ${manifestOf(name).version}`);
} finally {
  rmSync(work, { recursive: true, force: true });
}
