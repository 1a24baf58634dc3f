import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { BuildOptions } from 'esbuild';
import { grafanaData } from './grafana-data.ts';
import { mergeSmallChunks } from './small-chunks.ts';

const web = join(import.meta.dirname, '..', 'web');

const options = {
  absWorkingDir: web,
  entryPoints: ['main.tsx', 'icon.svg', 'styles/dashboard.css', 'styles/dashboard-editor.css'],
  loader: { '.svg': 'copy' },
  outdir: 'console',
  write: false,
  metafile: true,
  bundle: true,
  splitting: true,
  minify: true,
  format: 'esm',
  target: 'es2023',
  jsx: 'automatic',
  jsxImportSource: 'preact',
} as const satisfies BuildOptions;

/** Compiles the browser's code. Returns the files by their names. Needs the development dependencies. */
export async function buildConsole(): Promise<Map<string, Uint8Array>> {
  const { build, stop } = await import('esbuild');
  try {
    const draft = await build({ ...options, plugins: [grafanaData] });
    const plugins = [grafanaData, mergeSmallChunks(draft.metafile, web, 'main.tsx')];
    const { outputFiles, metafile } = await build({ ...options, plugins });
    const files = new Map(outputFiles.map(({ path, contents }) => [basename(path), contents]));
    return files.set('licenses.txt', Buffer.from(licensesOf(Object.keys(metafile.inputs))));
  } finally {
    await stop();
  }
}

/** The licences of the bundled libraries ask that their texts go with every copy. */
function licensesOf(inputs: readonly string[]): string {
  const libraries = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  const sections = [...libraries].map((library) => {
    const read = (name: string) => readFileSync(join(web, library, name), 'utf8');
    const { name, version, license } = JSON.parse(read('package.json'));
    const texts = readdirSync(join(web, library)).filter((file) => /^(licen[cs]e|notice)/i.test(file));
    return [`${name} ${version} (${license})`, ...texts.map(read)].join('\n\n');
  });
  return sections.sort().join('\n\n');
}
