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

/** Runs a command with the server's addresses. */
async function run(args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
  const env: NodeJS.ProcessEnv = { ...process.env, SIGNALDB_DATA_DIR: join(dir, 'data'), ...variables };
  const flags = serviceNames.flatMap((name) => portFlags(name, cluster.ports, '127.0.0.1'));
  for (let i = 0; i < flags.length; i += 2)
    env[`SIGNALDB${flags[i]!.replace(/-+/g, '_').toUpperCase()}`] = flags[i + 1];
  const preload = `--import=data:text/javascript,${encodeURIComponent(listLoaded)}`;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [preload, programOf('signaldb'), ...args], {
    env,
  });
  const { urls, builtins } = JSON.parse(stderr) as { urls: string[]; builtins: string[] };
  const files = urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url));
  return { stdout, files, builtins };
}

it.each([
  ['--version', [], 4, 0.01],
  ['sql', ['SELECT 42'], 5, 0.55],
  ['queries', ['list'], 5, 0.6],
  ['status', [], 5, 1.3],
  ['tables', ['backup', `--backup-url=${join(dir, 'backup')}`], 6, 2],
  // The program of the server, with the packages that load native libraries.
  ['help', [], 20, 8],
])('signaldb %s loads a few files, and not the library of fetch', async (word, args, filesMax, megabytesMax) => {
  const { files, builtins } = await run([word, ...args]);
  expect(files.slice(filesMax)).toEqual([]);
  expect(files.reduce((sum, path) => sum + statSync(path).size, 0) / 1e6).toBeLessThan(megabytesMax);
  expect(builtins.filter((name) => name.includes('undici'))).toEqual([]);
});

it('checks the settings of other services only if a command is given their flags', async () => {
  const sql = ['sql', 'SELECT 6 * 7'];
  expect((await run(sql, { SIGNALDB_WRITER_DELETE_GRACE_MS: 'soon' })).stdout).toMatch(/\b42\b/);
  expect((await run([...sql, '--writer-delete-grace-ms', '5'])).stdout).toMatch(/\b42\b/);
  await expect(run([...sql, '--writer-delete-grace-ms', 'soon'])).rejects.toThrow('writer.deleteGraceMs: expected');
  await expect(run([...sql, '--writer-delete-grace', '5'])).rejects.toThrow('Did you mean "--writer-delete-grace-ms"?');
});

it.each(['drop', 'import', 'pipelines', 'queries', 'rules', 'tables'])(
  'has all commands of %s in its program',
  async (word) => {
    const [own, whole] = await Promise.all([run([word, '--help']), run(['help', word])]);
    expect(own.stdout).toBe(whole.stdout);
    expect(own.stdout).toContain(`signaldb ${word} `);
  },
);
