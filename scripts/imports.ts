// Checks the rules for imports: proto → packages → services, and `packageOrder` among the packages; no service imports
// another one; there are no cycles of files or of sibling folders; only dependencies in the package.json are used. Also
// finds unused exports.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { folderCycles, importCycles } from './import-cycles.ts';
import { rootDependencyFaults } from './root-dependencies.ts';
import { unusedExports } from './unused-exports.ts';

/** A forbidden import, described for developers. */
export type ImportFault = string;

const layers = ['proto', 'packages', 'services', 'bench', 'tests', 'deploy', 'examples', 'scripts'] as const;
/** The directories in `packages`, from the bottom. Each may import those before it. ARCHITECTURE.md draws this order. */
export const packageOrder: readonly string[] = [
  'grpc',
  'platform',
  'flight',
  'flight-sql',
  'protocol',
  'client',
  'storage',
  'component',
  'ingest',
  'raft',
  'query',
  'cluster',
  'pipelines',
  'dashboards',
  'dashboard-files',
  'console',
];
/** The first layer whose files may import others by their paths. */
const firstToolLayer = layers.indexOf('bench');
const services = layers.indexOf('services');
/** The single process consists of the other services. */
const singleProcess = '@signaldb/signaldb';
const testFramework = '@jest/globals';

const importPattern =
  /(?:^|\n)\s*(?:import|export)\s(?:[^'";]*?\sfrom\s)?['"]([^'"]+)['"]|\bimport\(\s*['"]([^'"]+)['"]\s*\)/g;

/** The specifiers of a source's imports. */
export const importsIn = (text: string): string[] =>
  [...text.matchAll(importPattern)].map((match) => (match[1] ?? match[2])!);

interface Package {
  readonly name: string;
  readonly layer: number;
  readonly folder: string;
  readonly dependencies: ReadonlySet<string>;
  /** Those that only tests and benchmarks may use, because the images are built without them. */
  readonly devDependencies: ReadonlySet<string>;
  readonly sources: readonly Source[];
}

interface Source {
  readonly path: string;
  readonly text: string;
  readonly imports: readonly string[];
}

/** Checks every source below `root`. Returns one line for each fault. */
export function importFaults(root: string): ImportFault[] {
  const packages = layers.flatMap((layer, index) => [
    ...readPackage(root, layer, index),
    ...packagesBelow(root, layer, index),
  ]);
  const byName = new Map(packages.map((found) => [found.name, found]));
  const files = packages.flatMap(({ sources }) => sources);
  const productFiles = packages
    .flatMap(({ layer, sources }) => (layer < firstToolLayer ? sources : []))
    .filter(({ path }) => !isForDevelopment(relative(root, path)));
  const shown = (cycle: readonly string[]) => cycle.map((path) => relative(root, path)).join(' → ');
  return [
    ...packages.flatMap((own) => own.sources.flatMap((source) => sourceFaults(root, own, source, byName))),
    ...packages.flatMap((own) => orderFaults(own, byName)),
    ...packages.flatMap(unusedDependencies),
    ...installedCommandFaults(root, packages),
    ...unusedExports(
      [...files, ...scriptsOf(root)].map(({ path, text }) => ({
        path: relative(root, path).replaceAll('\\', '/'),
        text,
      })),
    ),
    ...importCycles(importedFiles(files)).map((cycle) => `these files import each other: ${shown(cycle)}`),
    ...folderCycles(importedFiles(productFiles)).map(
      (cycle) => `these directories import each other: ${shown(cycle)}; move files so that imports go one way`,
    ),
  ];
}

/** The directory in `packages` that has the package, or an empty string for a package of another layer. */
const groupOf = ({ layer, folder }: Package): string => (layers[layer] === 'packages' ? folder.split(sep)[1]! : '');

/** Tests may import against the order, so their `devDependencies` don't count. */
function orderFaults(own: Package, packages: ReadonlyMap<string, Package>): ImportFault[] {
  const group = groupOf(own);
  if (group === '') return [];
  const rank = packageOrder.indexOf(group);
  if (rank < 0) return [`${own.folder}: move it into a group, or add "${group}" to packageOrder in scripts/imports.ts`];
  return [...own.dependencies].flatMap((name) => {
    const other = packages.get(name);
    if (!other || own.devDependencies.has(name) || packageOrder.indexOf(groupOf(other)) <= rank) return [];
    return [
      `${own.folder}: "${group}" is below "${groupOf(other)}", so it may not import ${name}; move what both need down`,
    ];
  });
}

function installedCommandFaults(root: string, packages: readonly Package[]): ImportFault[] {
  if (!existsSync(join(root, 'package.json'))) return [];
  const manifestIn = (folder: string) => JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  return rootDependencyFaults(
    manifestIn('.'),
    packages.map(({ folder }) => manifestIn(folder)),
  );
}

/** Scripts don't belong to a package. */
const scriptsOf = (root: string): Source[] =>
  foldersIn(root).includes('scripts') ? sourcesBelow(join(root, 'scripts')) : [];

function foldersIn(folder: string): string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return entries.flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
  } catch {
    return [];
  }
}

/** A folder without a `package.json` is a group of packages, such as `packages/query`. */
function packagesBelow(root: string, group: string, layer: number): Package[] {
  return foldersIn(join(root, group)).flatMap((name) => {
    const folder = join(group, name);
    if (existsSync(join(root, folder, 'package.json'))) return readPackage(root, folder, layer);
    return group === 'packages' ? packagesBelow(root, folder, layer) : [];
  });
}

function readPackage(root: string, folder: string, layer: number): Package[] {
  let manifest: Record<string, unknown>;
  try {
    manifest = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  } catch {
    return [];
  }
  const namesIn = (...kinds: string[]) => kinds.flatMap((kind) => Object.keys((manifest[kind] as object) ?? {}));
  const used = namesIn('dependencies', 'optionalDependencies', 'peerDependencies');
  const forDevelopment = namesIn('devDependencies').filter((name) => !used.includes(name));
  const dependencies = new Set([...used, ...forDevelopment]);
  const devDependencies = new Set(forDevelopment);
  const sources = sourcesBelow(join(root, folder));
  return [{ name: String(manifest.name), layer, folder, dependencies, devDependencies, sources }];
}

/** Folders without sources: installed packages (which have links back to the repository), generated code, builds, AssemblyScript. */
const skippedFolders = new Set(['node_modules', 'gen', 'dist', 'assembly']);

function sourcesBelow(folder: string): Source[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return skippedFolders.has(entry.name) ? [] : sourcesBelow(path);
    if (!entry.isFile() || !/\.(tsx?|mjs)$/.test(entry.name)) return [];
    const text = readFileSync(path, 'utf8');
    return [{ path, text, imports: importsIn(text) }];
  });
}

const filesOf = (path: string, imports: readonly string[]): string[] =>
  imports.flatMap((wanted) => (wanted.startsWith('.') ? [resolve(dirname(path), wanted)] : []));

const importedFiles = (sources: readonly Source[]): Map<string, string[]> =>
  new Map(sources.map(({ path, imports }) => [path, filesOf(path, imports)]));

function sourceFaults(
  root: string,
  own: Package,
  { path, imports }: Source,
  packages: ReadonlyMap<string, Package>,
): ImportFault[] {
  const where = relative(root, path);
  return imports.flatMap((wanted) => {
    if (isBuiltin(wanted)) return [];
    if (wanted.startsWith('.')) {
      const leaves = relative(join(root, own.folder), resolve(dirname(path), wanted)).startsWith('..');
      if (!leaves || own.layer >= firstToolLayer) return [];
      return [`${where}: "${wanted}" leaves ${own.name}; import it by its package's name`];
    }
    const name = packageNameOf(wanted);
    if (name === own.name || name === testFramework) return [];
    const faults: ImportFault[] = [];
    const other = packages.get(name);
    if (other && other.layer > own.layer)
      faults.push(`${where}: ${own.name} (${layers[own.layer]}) may not import ${name} (${layers[other.layer]})`);
    if (other?.layer === services && own.layer === services && own.name !== singleProcess)
      faults.push(`${where}: a service may not import another one (${name}); put what both need into a package`);
    if (!own.dependencies.has(name)) faults.push(`${where}: "${name}" is not in ${own.folder}/package.json`);
    if (own.devDependencies.has(name) && own.layer < firstToolLayer && !isForDevelopment(where) && !isBuiltAhead(where))
      faults.push(`${where}: "${name}" is in the devDependencies of ${own.folder}/package.json, which the images lack`);
    return faults;
  });
}

const isForDevelopment = (path: string): boolean => /\.test\.ts$|[\\/](testing|bench)[\\/]/.test(path);

/** The console's code for the browser and that of query threads are compiled before the images are made. */
const isBuiltAhead = (path: string): boolean =>
  /^packages[\\/]console[\\/]src[\\/]web(-build)?[\\/]|[\\/]threads[\\/]bundle-worker\.ts$/.test(path);

export const packageNameOf = (specifier: string): string =>
  specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');

/** Dependencies that no source uses, in an import or to resolve their path. The sources of `proto` are generated. */
function unusedDependencies({ layer, folder, dependencies, sources }: Package): ImportFault[] {
  if (layers[layer] === 'proto') return [];
  const isNamed = (name: string) =>
    sources.some(({ text }) => [`'${name}'`, `'${name}/`, `"${name}"`].some((quoted) => text.includes(quoted)));
  return [...dependencies].flatMap((name) =>
    isNamed(name) ? [] : [`${folder}/package.json: nothing imports "${name}"; remove it`],
  );
}
