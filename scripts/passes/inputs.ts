// Finds the files of a checkout that a test reads, without running it: what it imports, and the paths that it quotes.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { importsIn, packageNameOf } from '../imports.ts';

/** Every test depends on these. */
const toolFiles: readonly string[] = [
  'package.json',
  'pnpm-lock.yaml',
  'pnpm-workspace.yaml',
  '.npmrc',
  'tsconfig.json',
  'tsconfig.base.json',
  'scripts/run.mjs',
  'scripts/server-flags.json',
  'jest.config.mjs',
];
export const suiteRunner = 'tests/interop/run-suite.ts';
/** These name all tasks or tests, so their quoted paths say nothing about a single one. */
const catalogues: readonly string[] = [...toolFiles, 'scripts/passes/', 'tests/interop/run.ts', suiteRunner];
/** Python's scripts add these to their search path. */
const pythonDirs: readonly string[] = ['tests/interop/python', 'tests/interop/suites/pyiceberg'];

const isTestOrDocument = (path: string): boolean => /\.test\.ts$|\.md$/.test(path);
const isFixture = (path: string): boolean => /^(packages|services)\/.*\/(testing|testdata|recorded)(\/|$)/.test(path);
const isProduct = (path: string): boolean =>
  /^(packages|services|proto)\//.test(path) && !isTestOrDocument(path) && !isFixture(path);
const directoriesOf = (path: string): string[] =>
  path === '.' ? [] : [dirname(path), ...directoriesOf(dirname(path))];

/** The strings of a source that may be paths. `join(root, 'a', 'b')` is `./a/b`, and a template ends with `*`. */
function quotedPaths(source: string): string[] {
  const joined = source
    .replace(/^\s*(\/\/|\/?\*).*/gm, '')
    .replace(
      /join\((?:import\.meta\.dirname|root|repository)((?:,\s*'[\w./-]+')+)/g,
      (_, parts: string) => `'.${parts.replace(/,\s*'([^']+)'/g, '/$1')}'`,
    );
  return [...joined.matchAll(/['`]([\w-]*[./][\w./-]*)(['`]|\$\{)/g)]
    .map(([, path, end]) => (end === '${' ? `${path}*` : path!))
    .filter((path) => /\w/.test(path) && !path.startsWith('/'));
}

/** The references between the files that Git doesn't ignore. All paths are relative to the checkout. */
export class Inputs {
  readonly files: ReadonlySet<string>;
  readonly #root: string;
  readonly #below = new Map<string, string[]>();
  readonly #packageDirs = new Map<string, string>();
  readonly #references = new Map<string, readonly string[]>();

  constructor(root: string) {
    this.#root = root;
    const listed = execFileSync('git', ['ls-files', '-zco', '--exclude-standard'], { cwd: root, maxBuffer: 1 << 30 });
    this.files = new Set(`${listed}`.split('\0').filter((path) => path && existsSync(join(root, path))));
    for (const path of this.files) {
      if (basename(path) === 'package.json' && isProduct(path))
        this.#packageDirs.set(JSON.parse(this.textOf(path)).name, dirname(path));
      for (const dir of isTestOrDocument(path) ? [] : directoriesOf(path)) {
        if (!this.#below.has(dir)) this.#below.set(dir, []);
        if (isFixture(dir) || !isFixture(path)) this.#below.get(dir)!.push(path);
      }
    }
  }

  /** The files that these files or directories read, directly or not, and they themselves. Sorted. */
  of(entries: readonly string[]): string[] {
    const found = new Set([...toolFiles, ...entries]);
    for (const path of found) {
      if (!this.#references.has(path)) this.#references.set(path, this.#findReferences(path));
      for (const next of this.#references.get(path)!) found.add(next);
    }
    return [...found].filter((path) => this.files.has(path)).sort();
  }

  textOf(path: string): string {
    return readFileSync(join(this.#root, path), 'utf8');
  }

  #findReferences(path: string): readonly string[] {
    if (!this.files.has(path)) return this.#below.get(path) ?? [];
    if (path.endsWith('.py'))
      return [...this.textOf(path).matchAll(/^\s*(?:from|import) (\w+)/gm)].flatMap(([, name]) =>
        [dirname(path), ...pythonDirs].map((dir) => join(dir, `${name}.py`)),
      );
    if (!/\.(tsx?|mjs)$/.test(path)) return [];
    const source = this.textOf(path);
    const imported = importsIn(source).flatMap((specifier) => this.#imported(path, specifier));
    if (catalogues.some((start) => path.startsWith(start))) return imported;
    // A package counts as a whole, because it also starts threads and reads files of its own.
    if (isProduct(path))
      return [...imported, directoriesOf(path).find((dir) => this.files.has(join(dir, 'package.json')))!];
    return [...imported, ...quotedPaths(source).flatMap((quoted) => this.#quoted(path, quoted))];
  }

  #imported(from: string, specifier: string): string[] {
    if (specifier.startsWith('.')) return [join(dirname(from), specifier)];
    const name = packageNameOf(specifier);
    const dir = this.#packageDirs.get(name);
    if (!dir) return [];
    const subpath = `.${specifier.slice(name.length)}`;
    const { exports = {} } = JSON.parse(this.textOf(join(dir, 'package.json')));
    return [dir, join(dir, exports[subpath] ?? `src/${subpath}.ts`)];
  }

  /** A path may be relative to any directory around its file. The nearest one counts, but for a bare name never the root. */
  #quoted(from: string, quoted: string): string[] {
    const around = directoriesOf(from);
    for (const dir of quoted.includes('/') ? around : around.slice(0, -1)) {
      const path = join(dir, quoted).replace(/\/$/, '');
      if (this.files.has(path) || (this.#below.has(path) && !around.includes(path))) return [path];
      const matches =
        path.endsWith('*') && this.#below.get(dirname(path))?.filter((one) => one.startsWith(path.slice(0, -1)));
      if (matches && matches.length > 0) return matches;
    }
    return [];
  }
}
