import { dirname, sep } from 'node:path';

/**
 * Finds files that import each other in a circle, including imports of types.
 * @param imports the files that each file imports
 * @returns at least one cycle if there are any; each is a list of its files in order, with the first one repeated at
 * the end
 */
export function importCycles(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const cycles: string[][] = [];
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): void => {
    if (done.has(file)) return;
    const start = path.indexOf(file);
    if (start >= 0) {
      cycles.push([...path.slice(start), file]);
      return;
    }
    path.push(file);
    for (const next of imports.get(file) ?? []) visit(next);
    path.pop();
    done.add(file);
  };
  for (const file of imports.keys()) visit(file);
  return cycles;
}

/**
 * Finds sibling folders that import each other in a circle. A folder includes the folders below it.
 * @param imports the files that each file imports
 * @returns cycles of folders, in the form of `importCycles`
 */
export function folderCycles(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const siblings = new Map<string, string[]>();
  for (const [file, imported] of imports) {
    const from = dirname(file).split(sep);
    for (const to of imported.map((other) => dirname(other).split(sep))) {
      const depth = from.findIndex((name, index) => name !== to[index]);
      if (depth < 0 || depth >= to.length) continue; // One folder contains the other.
      const folder = from.slice(0, depth + 1).join(sep);
      const sibling = to.slice(0, depth + 1).join(sep);
      siblings.set(folder, [...new Set(siblings.get(folder)).add(sibling)]);
    }
  }
  return importCycles(siblings);
}
