// Compiles one service to JavaScript: `node scripts/build.ts <service> <folder>`. Packages from npm stay separate. With
// `--bundle`, only those do that load files of their own, and the program starts with two thirds of the CPU time.
// A service with the router also gets the console's files, and one with the querier the code of query threads.
// Instead of a service, `tests` compiles all of them together, bundled, for tests/system/programs.ts.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { buildConsole } from '../packages/console/src/web-build/build.ts';
import { bundleName, bundleWorker } from '../services/querier/src/threads/bundle-worker.ts';

const root = join(import.meta.dirname, '..');
const services = readdirSync(join(root, 'services'));
const [service = '', target, flag] = process.argv.slice(2);
const isForTests = service === 'tests';
const isBundled = isForTests || flag === '--bundle';
if (!(isForTests || services.includes(service)) || !target) {
  console.error(
    `usage: node scripts/build.ts SERVICE FOLDER [--bundle], with SERVICE one of ${services.join(', ')}, or tests`,
  );
  process.exit(2);
}

const mainOf = (name: string): string => join(root, 'services', name, 'src', 'main.ts');
const staysOutside = isBundled ? /^(?:@duckdb\/|@aws-sdk\/|@kubernetes\/|koffi|esbuild)/ : /^(?!@signaldb\/)[^./]/;
/** Bundled CommonJS packages use `require` and `__dirname`, which an ES module lacks. */
const commonJs = `import { createRequire as requireFor } from 'node:module';
const require = requireFor(import.meta.url), __dirname = import.meta.dirname;`;

await build({
  entryPoints: {
    ...(isForTests ? Object.fromEntries(services.map((name) => [name, mainOf(name)])) : { main: mainOf(service) }),
    'encode-worker': join(root, 'packages', 'storage', 'side-files', 'src', 'encode-worker.ts'),
    'job-worker': join(root, 'services', 'writer', 'src', 'side-files', 'job-worker.ts'),
    'sql-process': join(root, 'packages', 'query', 'sql-sandbox', 'src', 'sql-process.ts'),
    'row-thread': join(root, 'packages', 'query', 'sql-sandbox', 'src', 'row-thread.ts'),
  },
  outdir: target,
  bundle: true,
  splitting: true,
  platform: 'node',
  target: 'node24',
  format: 'esm',
  sourcemap: !isForTests,
  sourcesContent: !isBundled,
  ...(isBundled && { banner: { js: commonJs } }),
  // The generated code has two values of one enum with the same name, like the definition.
  logOverride: { 'duplicate-case': 'silent' },
  plugins: [
    {
      name: 'keep npm packages outside',
      setup: (b) =>
        b.onResolve({ filter: /^[^./]/ }, ({ path }) =>
          staysOutside.test(path) ? { path, external: true } : undefined,
        ),
    },
  ],
});

if (isForTests || service === 'querier' || service === 'signaldb')
  writeFileSync(join(target, bundleName), (await bundleWorker()).code);

if (isForTests || service === 'router' || service === 'signaldb') {
  mkdirSync(join(target, 'console'), { recursive: true });
  for (const [name, bytes] of await buildConsole()) writeFileSync(join(target, 'console', name), bytes);
}
