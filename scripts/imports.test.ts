import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { importFaults, packageOrder } from './imports.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'imports-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

/** A package with its dependencies and one source, `index.ts`, or several. */
async function write(
  folder: string,
  dependencies: readonly string[],
  sources: string | Record<string, string>,
  kind: 'dependencies' | 'devDependencies' = 'dependencies',
) {
  const manifest = {
    name: `@signaldb/${basename(folder)}`,
    [kind]: Object.fromEntries(dependencies.map((name) => [name, '1'])),
  };
  const files = typeof sources === 'string' ? { 'index.ts': sources } : sources;
  for (const [name, text] of Object.entries({ 'package.json': JSON.stringify(manifest), ...files })) {
    const path = join(root, folder, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }
}

it('accepts imports that go one way', async () => {
  await write('packages/ingest/wal', [], "import { join } from 'node:path';");
  await write('services/writer', ['@signaldb/wal'], "import { openLog } from '@signaldb/wal';");
  await write('services/signaldb', ['@signaldb/writer'], "import { createWriter } from '@signaldb/writer';");
  expect(importFaults(root)).toEqual([]);
});

it('accepts a directory that imports its parent, and tests that import against the direction of directories', async () => {
  await write('packages/ingest/wal', [], {
    'index.ts': "import './write/append.ts';",
    'limits.ts': '',
    'write/append.ts': "import '../format/record.ts';\nimport '../limits.ts';",
    'format/record.ts': '',
    'format/record.test.ts': "import '../write/append.ts';",
    'format/testing/records.ts': "import '../../write/append.ts';",
  });
  expect(importFaults(root)).toEqual([]);
});

it('accepts imports within a group and down the order of packages, and those of tests against it', async () => {
  await write('packages/grpc', [], '');
  await write('packages/query/promql', [], '');
  await write(
    'packages/query/logql',
    ['@signaldb/grpc', '@signaldb/promql'],
    "import '@signaldb/grpc';\nimport '@signaldb/promql';",
  );
  await write(
    'packages/storage/parquet',
    ['@signaldb/logql'],
    { 'a.test.ts': "import '@signaldb/logql';" },
    'devDependencies',
  );
  expect(importFaults(root)).toEqual([]);
});

it('guards the order of packages that ARCHITECTURE.md draws', async () => {
  const page = await readFile(join(import.meta.dirname, '..', 'ARCHITECTURE.md'), 'utf8');
  const drawing = /```\n(proto ←[^`]*)```/.exec(page)?.[1];
  expect(drawing?.match(/[a-z-]+/g)).toEqual(['proto', ...packageOrder, 'services']);
});

it('finds what the installed command lacks or needn’t have in the root package.json', async () => {
  await write('packages/ingest/wal', ['pino', 'zod'], "import 'pino'; import 'zod';");
  await write('packages/ingest/unused', ['yaml'], "import 'yaml';");
  await write('services/signaldb', ['@signaldb/wal'], "import '@signaldb/wal';");
  await writeFile(join(root, 'package.json'), JSON.stringify({ dependencies: { pino: '1', zod: '2', yaml: '1' } }));
  expect(importFaults(root)).toEqual([
    expect.stringContaining('needs "zod": "1"'),
    expect.stringContaining('doesn\'t need "yaml"'),
  ]);
});

it.each<[string, () => Promise<void>, string]>([
  [
    'a package that imports a service',
    () => write('packages/ingest/wal', ['@signaldb/writer'], "import type { Writer } from '@signaldb/writer';"),
    'packages/ingest/wal/index.ts: @signaldb/wal (packages) may not import @signaldb/writer (services)',
  ],
  [
    'a package that imports a group above its own',
    async () => {
      await write('packages/query/promql', [], '');
      await write('packages/ingest/wal', ['@signaldb/promql'], "import '@signaldb/promql';");
    },
    'packages/ingest/wal: "ingest" is below "query", so it may not import @signaldb/promql; move what both need down',
  ],
  [
    'a package that the order lacks',
    () => write('packages/profiles', [], ''),
    'packages/profiles: move it into a group, or add "profiles" to packageOrder in scripts/imports.ts',
  ],
  [
    'a service that imports another one',
    () => write('services/querier', ['@signaldb/writer'], "export * from '@signaldb/writer';"),
    'services/querier/index.ts: a service may not import another one (@signaldb/writer); put what both need into a package',
  ],
  [
    'an import that the package.json lacks',
    () => write('packages/ingest/wal', [], "import pino from 'pino';"),
    'packages/ingest/wal/index.ts: "pino" is not in packages/ingest/wal/package.json',
  ],
  [
    'a dependency that only tests may use',
    () => {
      const text = "import pino from 'pino';";
      return write('packages/ingest/wal', ['pino'], { 'index.ts': text, 'index.test.ts': text }, 'devDependencies');
    },
    'packages/ingest/wal/index.ts: "pino" is in the devDependencies of packages/ingest/wal/package.json, which the images lack',
  ],
  [
    'a dependency that nothing imports',
    () => write('packages/ingest/wal', ['pino'], "import { join } from 'node:path';"),
    'packages/ingest/wal/package.json: nothing imports "pino"; remove it',
  ],
  [
    'files that import each other, be it types alone',
    () =>
      write('packages/ingest/wal', [], {
        'a.ts': "import { b } from './b.ts';",
        'b.ts': "import { c } from './c.ts';",
        'c.ts': "import type { A } from './a.ts';",
      }),
    'these files import each other: packages/ingest/wal/a.ts → packages/ingest/wal/b.ts → packages/ingest/wal/c.ts → packages/ingest/wal/a.ts',
  ],
  [
    'sibling directories that import each other, although no files do',
    () =>
      write('packages/ingest/wal', [], {
        'a/one.ts': "import '../b/deep/one.ts';",
        'b/deep/one.ts': "import '../../c/one.ts';",
        'c/one.ts': "import type { A } from '../a/two.ts';",
        'a/two.ts': '',
      }),
    'these directories import each other: packages/ingest/wal/a → packages/ingest/wal/b → packages/ingest/wal/c → packages/ingest/wal/a; move files so that imports go one way',
  ],
])('rejects %s', async (_, prepare, fault) => {
  await write('services/writer', [], '');
  await prepare();
  expect(importFaults(root)).toEqual([fault]);
});
