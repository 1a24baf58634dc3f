// esbuild makes a chunk for each set of pages that share a module, so a page would need dozens of tiny files, and a
// request costs a browser more than a few kilobytes do. Modules that all pages import are one chunk.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Metafile, Plugin } from 'esbuild';

const smallBytesMax = 5000;

/**
 * Makes every page import the modules of `main`, and those of the small chunks in an earlier build. The paths of that
 * build are relative to `directory`.
 */
export function mergeSmallChunks({ outputs }: Metafile, directory: string, main: string): Plugin {
  const isOwn = (path: string) => !path.includes('node_modules');
  const importsOf = (name: string): string[] =>
    outputs[name]!.imports.filter(({ kind }) => kind === 'import-statement').map(({ path }) => path);
  const names = Object.keys(outputs).filter((name) => name.endsWith('.js'));
  const ofMain = importsOf(names.find((name) => outputs[name]!.entryPoint === main)!);
  // This package declares that it has no side effects, so importing its modules doesn't move them.
  const isPure = (path: string): boolean => path.includes('/dashboards/src/');
  const isMovable = (name: string): boolean => !Object.keys(outputs[name]!.inputs).some(isPure);
  const isMerged = (name: string): boolean =>
    ofMain.includes(name) ||
    (!outputs[name]!.entryPoint &&
      outputs[name]!.bytes <= smallBytesMax &&
      isMovable(name) &&
      importsOf(name).every(isMerged));
  const modules = names.filter(isMerged).flatMap((name) => Object.keys(outputs[name]!.inputs).filter(isOwn));
  const imports = modules
    .filter((path) => !isPure(path))
    .map((path) => `import ${JSON.stringify(join(directory, path))};`)
    .join('');
  const pages = names.flatMap((name) => outputs[name]!.entryPoint ?? []).filter((path) => !path.startsWith('..'));
  const pagePaths = new Set(pages.map((path) => join(directory, path)));
  return {
    name: 'small-chunks',
    setup: (build) =>
      build.onLoad({ filter: /\.tsx?$/ }, async ({ path }) => {
        if (!pagePaths.has(path)) return undefined;
        return { contents: `${await readFile(path, 'utf8')}\n${imports}`, loader: 'default' };
      }),
  };
}
