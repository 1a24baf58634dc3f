// esbuild divides a program into chunks by files. An import from a package's index.ts thus loads all files of the
// package, and all that those import. This plugin points each imported name to the file that defines it.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Plugin } from 'esbuild';

const namedImport = /^import \{([^}]*)\} from '(@signaldb\/[^']+|zod)';/gm;
const reExport = /^export (?:\{([^}]*)\}|\*) from '(\.[^']+)';/gm;
const definition = /(?<=^export (?:const|class|(?:async )?function\*?) )\w+/gm;

/** The object `z` has all of zod. Of a namespace, esbuild keeps only the members that are used. */
const zodImport = "import * as z from 'zod';";

/** The entries between the braces of an import or export, such as `a` or `a as b`, without types. */
const valuesIn = (list: string): string[] =>
  list
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '' && !entry.startsWith('type '));

/** The file from which a module passes on each name. */
function originsOf(path: string): Map<string, string> {
  const origins = new Map<string, string>();
  for (const [, list, relative] of readFileSync(path, 'utf8').matchAll(reExport)) {
    const file = join(dirname(path), relative!);
    const names = list === undefined ? readFileSync(file, 'utf8').match(definition) : valuesIn(list);
    for (const name of names ?? []) origins.set(name, file);
  }
  return origins;
}

/** A name that the index defines or renames is still imported from the package. */
export const directImports: Plugin = {
  name: 'direct imports',
  setup(build) {
    const packages = new Map<string, Promise<Map<string, string>>>();
    const originsIn = (name: string, resolveDir: string) =>
      packages.getOrInsertComputed(name, async () => {
        const { path } = await build.resolve(name, { resolveDir, kind: 'import-statement' });
        // esbuild reports a missing package at its import.
        return path ? originsOf(path) : new Map();
      });

    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      let contents = await readFile(path, 'utf8');
      for (const [statement, list, name] of contents.matchAll(namedImport)) {
        const origins = await originsIn(name!, dirname(path));
        const imports = valuesIn(list!).map((entry) =>
          entry === 'z'
            ? zodImport
            : `import { ${entry} } from ${JSON.stringify(origins.get(entry.split(' ')[0]!) ?? name)};`,
        );
        // The lines keep their numbers for the source map.
        contents = contents.replace(statement, () => imports.join('') + statement.replace(/[^\n]/g, ''));
      }
      return { contents, loader: 'ts' };
    });
  },
};
