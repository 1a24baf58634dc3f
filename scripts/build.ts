// Compiles one service to JavaScript: `node scripts/build.ts <service> <folder>`, or with `tests` all of them.
// V8 keeps the text and the records of every module in memory, so a bundle with its npm packages needs a third less heap
// than the sources, and starts in a third of the time. `NODE_OPTIONS=--enable-source-maps` shows sources in stack traces.
// A service with the router also gets the console's files, and one with the querier the code of query threads.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { buildConsole } from '../packages/console/src/web-build/build.ts';
import { bundleName, bundleWorker } from '../services/querier/src/threads/bundle-worker.ts';
import { directImports } from './direct-imports.ts';
import { englishZod, lazyHttp, loadedOnUse, startInOneChunk } from './lean-imports.ts';

const root = join(import.meta.dirname, '..');
const services = readdirSync(join(root, 'services'));
const [service = '', target] = process.argv.slice(2);
const isForTests = service === 'tests';
if (!(isForTests || services.includes(service)) || !target) {
  console.error(`usage: node scripts/build.ts SERVICE FOLDER, with SERVICE one of ${services.join(', ')}, or tests`);
  process.exit(2);
}

const mainOf = (name: string): string => join(root, 'services', name, 'src', 'main.ts');
/** Bundled CommonJS packages use `require` and `__dirname`, which an ES module lacks. */
const commonJs = `import { createRequire as requireFor } from 'node:module';
const require = requireFor(import.meta.url), __dirname = import.meta.dirname;`;

const options: BuildOptions = {
  outdir: target,
  bundle: true,
  splitting: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  // Native libraries, and large packages that few installations load.
  external: ['@duckdb/*', 'koffi', '@node-rs/*', 'esbuild', '@aws-sdk/*', '@azure/*', '@kubernetes/*'],
  banner: { js: commonJs },
  minifyWhitespace: true,
  lineLimit: 200,
  // The bundled packages are installed beside the program, with their licences.
  legalComments: 'none',
  sourcemap: !isForTests,
  sourcesContent: false,
  // The generated code has two values of one enum with the same name, like the definition.
  logOverride: { 'duplicate-case': 'silent' },
};

/** esbuild can leave out the files whose exports aren't used, because none of them does anything when it is loaded. */
const withoutUnusedFiles: Plugin = {
  name: 'leave out unused files',
  setup: (b) =>
    b.onResolve({ filter: /^[./].*\.ts$/ }, ({ kind, resolveDir, path }) =>
      kind === 'entry-point' ? undefined : { path: resolve(resolveDir, path), sideEffects: false },
    ),
};

/** Each program of `signaldb` is a bundle of its own. Chunks that they shared would be many, and have more code. */
const programs = join(root, 'services', 'signaldb', 'src', 'programs');
const programName = (path: string): string => `${basename(path, '.ts')}-program`;
const separatePrograms: Plugin = {
  name: 'separate programs',
  setup: (b) =>
    b.onResolve({ filter: /^\.\/programs\// }, ({ path }) => ({ path: `./${programName(path)}.js`, external: true })),
};

await build({
  ...options,
  plugins: [directImports, separatePrograms, lazyHttp, englishZod],
  entryPoints: isForTests
    ? Object.fromEntries(services.map((name) => [name, mainOf(name)]))
    : { main: mainOf(service) },
});

if (isForTests || service === 'signaldb')
  await Promise.all(
    readdirSync(programs).map((name) =>
      build({
        ...options,
        entryPoints: { [programName(name)]: join(programs, name) },
        plugins: [
          startInOneChunk(join(programs, name)),
          ...(name === 'server.ts' ? [lazyHttp] : [loadedOnUse, withoutUnusedFiles]),
          directImports,
          englishZod,
        ],
      }),
    ),
  );

const threadsAndProcesses = [
  'packages/query/sql-sandbox/src/sql-process.ts',
  'packages/query/sql-sandbox/src/row-thread.ts',
  'packages/query/sql-sandbox/src/window-thread.ts',
  'packages/storage/side-files/src/encode-worker.ts',
  'services/writer/src/side-files/job-worker.ts',
];
await Promise.all(
  threadsAndProcesses.map((path) =>
    build({
      ...options,
      entryPoints: [join(root, path)],
      plugins: [directImports, withoutUnusedFiles, lazyHttp, englishZod],
    }),
  ),
);

if (isForTests || service === 'querier' || service === 'signaldb')
  writeFileSync(join(target, bundleName), (await bundleWorker()).code);

if (isForTests || service === 'router' || service === 'signaldb') {
  mkdirSync(join(target, 'console'), { recursive: true });
  for (const [name, bytes] of await buildConsole()) writeFileSync(join(target, 'console', name), bytes);
}
