import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { importFaults } from './imports.ts';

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
    name: `@signaldb/${folder.split('/')[1]}`,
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
  await write('packages/wal', [], "import { join } from 'node:path';");
  await write('services/writer', ['@signaldb/wal'], "import { openLog } from '@signaldb/wal';");
  await write('services/signaldb', ['@signaldb/writer'], "import { createWriter } from '@signaldb/writer';");
  expect(importFaults(root)).toEqual([]);
});

it('accepts a directory that imports its parent, and tests that import against the direction of directories', async () => {
  await write('packages/wal', [], {
    'index.ts': "import './write/append.ts';",
    'limits.ts': '',
    'write/append.ts': "import '../format/record.ts';\nimport '../limits.ts';",
    'format/record.ts': '',
    'format/record.test.ts': "import '../write/append.ts';",
    'format/testing/records.ts': "import '../../write/append.ts';",
  });
  expect(importFaults(root)).toEqual([]);
});

it('finds what the installed command lacks or needn’t have in the root package.json', async () => {
  await write('packages/wal', ['pino', 'zod'], "import 'pino'; import 'zod';");
  await write('packages/unused', ['yaml'], "import 'yaml';");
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
    () => write('packages/wal', ['@signaldb/writer'], "import type { Writer } from '@signaldb/writer';"),
    'packages/wal/index.ts: @signaldb/wal (packages) may not import @signaldb/writer (services)',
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
      return write('packages/wal', ['pino'], { 'index.ts': text, 'index.test.ts': text }, 'devDependencies');
    },
    'packages/wal/index.ts: "pino" is in the devDependencies of packages/wal/package.json, which the images lack',
  ],
  [
    'a dependency that nothing imports',
    () => write('packages/wal', ['pino'], "import { join } from 'node:path';"),
    'packages/wal/package.json: nothing imports "pino"; remove it',
  ],
  [
    'files that import each other, be it types alone',
    () =>
      write('packages/wal', [], {
        'a.ts': "import { b } from './b.ts';",
        'b.ts': "import { c } from './c.ts';",
        'c.ts': "import type { A } from './a.ts';",
      }),
    'these files import each other: packages/wal/a.ts → packages/wal/b.ts → packages/wal/c.ts → packages/wal/a.ts',
  ],
  [
    'sibling directories that import each other, although no files do',
    () =>
      write('packages/wal', [], {
        'a/one.ts': "import '../b/deep/one.ts';",
        'b/deep/one.ts': "import '../../c/one.ts';",
        'c/one.ts': "import type { A } from '../a/two.ts';",
        'a/two.ts': '',
      }),
    'these directories import each other: packages/wal/a → packages/wal/b → packages/wal/c → packages/wal/a; move files so that imports go one way',
  ],
])('rejects %s', async (_, prepare, fault) => {
  await write('services/writer', [], '');
  await prepare();
  expect(importFaults(root)).toEqual([fault]);
});
