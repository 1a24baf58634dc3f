// The names on which users' programs depend, read from a checkout of any release.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const libraries = ['grpc', 'flight', 'flight-sql', 'protocol', 'client', 'raft'];

/** Each name with its kind, such as `setting SIGNALDB_LOG_LEVEL`. */
export function publicNames(checkout: string): Set<string> {
  const read = (path: string) => readFileSync(join(checkout, path), 'utf8');
  const generated = readdirSync(join(checkout, 'proto/gen'), { recursive: true, encoding: 'utf8' });
  // In releases that don't pack `component`, that is the name of an internal package.
  const packs = existsSync(join(checkout, 'scripts/pack.ts')) ? read('scripts/pack.ts') : '';
  const packed = packs.includes("'component'") ? [...libraries, 'component'] : libraries;
  const modules = [
    ...packed.flatMap((name) => entryPoints(checkout, `packages/${name}`)),
    ...generated.filter((name) => name.endsWith('.ts')).map((name) => `proto/gen/${name}`),
  ];
  return new Set([
    ...modules.flatMap((path) => exportsOf(read(path)).map((name) => `export ${name} of ${path}`)),
    ...read('docs/configuration.md')
      .match(/(?<=\| `)SIGNALDB_\w+/g)!
      .map((name) => `setting ${name}`),
    ...Object.keys(JSON.parse(read('package.json')).scripts).map((name) => `npm script ${name}`),
  ]);
}

/** The files that a package exports. Earlier releases lack some packages. */
function entryPoints(checkout: string, directory: string): string[] {
  const manifest = join(checkout, directory, 'package.json');
  if (!existsSync(manifest)) return [];
  return Object.values<string>(JSON.parse(readFileSync(manifest, 'utf8')).exports).map((file) => join(directory, file));
}

/** Values and types alike. */
function exportsOf(source: string): string[] {
  const declared = source.matchAll(/^export (?:const|class|enum|function|interface|type) (\w+)/gm);
  const listed = [...source.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, list]) => [
    ...list!.matchAll(/(\w+)\s*(?:,|$)/g),
  ]);
  return [...declared, ...listed].map(([, name]) => name!);
}

/** The metrics of SignalDB in a scrape, each with its type. */
export const metricNames = (scrape: string): Set<string> => new Set(scrape.match(/(?<=^# TYPE )signaldb_\w+ \w+/gm));
