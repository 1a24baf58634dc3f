import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';

export type Language = 'python' | 'go' | 'shell';

const byExtension: Readonly<Record<string, Language>> = {
  '.py': 'python',
  '.pyi': 'python',
  '.go': 'go',
  '.sh': 'shell',
  '.bash': 'shell',
};
/** Installed packages, caches, builds and the data of `npm start`. */
const skippedFolder = /(?:^|\/)(?:node_modules|dist|\.git|\.cache|\.tmp|\.?venv)$|^data$/;

/**
 * Finds the Python, Go and shell files below `root`, without git.
 * @returns the language of each file, by its path relative to `root`
 */
export function scriptFiles(root: string, folder = ''): Map<string, Language> {
  return new Map(
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry): [string, Language][] => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return skippedFolder.test(path) ? [] : [...scriptFiles(root, path)];
      const language = entry.isFile() && languageOf(join(root, path));
      return language ? [[path, language]] : [];
    }),
  );
}

function languageOf(path: string): Language | undefined {
  if (extname(path)) return byExtension[extname(path)];
  const interpreter = /^#!.*?\b(python|sh|bash|dash)[\d.]*(?:\s|$)/.exec(readFileSync(path, 'latin1'))?.[1];
  if (interpreter === undefined) return undefined;
  return interpreter === 'python' ? 'python' : 'shell';
}
