// Most of a short command's time goes into loading code. So this counts what the compiled commands load.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { serviceNames } from './ports.ts';
import { programOf } from './programs.ts';
import { portFlags } from './service-flags.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-command-start-'));
let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ dir: join(dir, 'data'), processes: 'one', ports: 'free', storeFlags: [] });
  await cluster.ready();
}, 300_000);
afterAll(async () => {
  await cluster?.stop();
  rmSync(dir, { recursive: true, force: true });
});

const listLoaded = `import { registerHooks } from 'node:module';
  const urls = [];
  registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) });
  process.on('exit', () => console.error(JSON.stringify({ urls, builtins: process.moduleLoadList })));`;

it.each([
  ['--version', [], 1.1],
  ['sql', ['SELECT 42'], 1.1],
  ['status', [], 2],
  ['tables', ['backup', `--backup-url=${join(dir, 'backup')}`], 2.4],
])('signaldb %s loads a few files, and not the library of fetch', async (word, args, megabytesMax) => {
  const ports = serviceNames.flatMap((name) => portFlags(name, cluster.ports, '127.0.0.1'));
  const flags = word === '--version' ? [] : [...ports, `--data-dir=${join(dir, 'data')}`];
  const preload = `--import=data:text/javascript,${encodeURIComponent(listLoaded)}`;
  const { stderr } = await promisify(execFile)(process.execPath, [
    preload,
    programOf('signaldb'),
    word,
    ...args,
    ...flags,
  ]);
  const { urls, builtins } = JSON.parse(stderr) as { urls: string[]; builtins: string[] };
  const files = urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url));
  expect(files.slice(8)).toEqual([]);
  expect(files.reduce((sum, path) => sum + statSync(path).size, 0) / 1e6).toBeLessThan(megabytesMax);
  expect(builtins.filter((name) => name.includes('undici'))).toEqual([]);
});
