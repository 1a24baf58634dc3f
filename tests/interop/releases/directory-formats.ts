// Incremental backups, the list of files that wait for their deletion, a folder of dashboards, and an annotation.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ruleClient } from '../../system/rule-client.ts';
import { firstAnswer, until } from '../../system/until.ts';
import { environmentOf, programIn, repository } from './checkout.ts';
import { type Ports, withServer } from './server.ts';
import { sendSignals } from './signals.ts';
import { eagerFlags } from './stored-formats.ts';

const apiOf = ({ tempo }: Ports, tenant = 'shop') =>
  ruleClient(`http://127.0.0.1:${tempo}`, { 'x-scope-orgid': tenant });

/** Lets a release store these formats below `dir`, and checks that this code continues them. */
export async function upgradeDirectory(checkout: string, dir: string): Promise<void> {
  const dataDir = join(dir, 'data');
  const args = [`--data-dir=${dataDir}`, ...eagerFlags, '--writer-snapshots-min=1', '--writer-snapshot-age-ms-max=1'];
  function tables(cwd: string, ports: Ports, ...command: string[]) {
    const flags = [
      `--data-dir=${dataDir}`,
      `--backup-url=${join(dir, 'backup')}`,
      `--control-plane-address=grpc://127.0.0.1:${ports.control}`,
      `--control-plane-catalog-uri=http://127.0.0.1:${ports.catalog}`,
    ];
    return promisify(execFile)(process.execPath, [programIn(cwd), 'tables', ...command, ...flags], {
      cwd,
      env: environmentOf(cwd),
    });
  }
  /** Returns the time that the backup prints, for `--as-of`. It can be seconds behind this test's clock. */
  async function backUp(cwd: string, ports: Ports, round: string): Promise<string> {
    await sendSignals(ports.otlp, 'shop', round);
    const { stdout } = await tables(cwd, ports, 'backup', '--tenant=shop');
    return /as of (\S+Z)/.exec(stdout)![1]!;
  }
  async function waitingFiles(): Promise<URL[]> {
    const { uris } = JSON.parse(await readFile(join(dataDir, 'writer', 'deletions.json'), 'utf8'));
    return (uris as string[]).filter((uri) => uri.endsWith('.avro')).map((uri) => new URL(uri));
  }

  const firstBackup = await withServer(checkout, args, 'SIGTERM', async (ports) => {
    await storeFolder(ports);
    const time = await backUp(checkout, ports, 'a');
    await backUp(checkout, ports, 'b');
    await until(
      () => firstAnswer(waitingFiles),
      (files) => files.length > 0,
    );
    return time;
  });
  const waiting = await waitingFiles();
  assert.ok(waiting.some(existsSync));

  await withServer(repository, [...args, '--writer-delete-grace-ms=2s'], 'SIGKILL', async (ports) => {
    async function restoredLines(tenant: string, ...flags: string[]): Promise<string> {
      await tables(repository, ports, 'restore', `--into=${tenant}`, ...flags);
      const sql = 'SELECT string_agg(body ORDER BY body) AS lines FROM logs';
      return (await apiOf(ports, tenant).json('POST', '/api/sql', { sql })).rows[0].lines;
    }
    await checkFolder(ports);
    assert.equal(await restoredLines('second'), 'a,b');
    await backUp(repository, ports, 'c');
    assert.equal(await restoredLines('first', `--as-of=${firstBackup}`), 'a');
    assert.equal(await restoredLines('third'), 'a,b,c');
    await until(
      async () => waiting.filter(existsSync),
      (left) => left.length === 0,
    );
  });
}

const annotation = { text: 'deployed', tags: ['shop'], time: Date.now() };

async function storeFolder(ports: Ports): Promise<void> {
  const { json } = apiOf(ports);
  await json('POST', '/api/folders', { uid: 'pay', title: 'Payments' });
  await json('POST', '/api/dashboards/db', {
    folderUid: 'pay',
    dashboard: { uid: 'cards', title: 'Cards', panels: [] },
  });
  await json('POST', '/api/annotations', annotation);
}

async function checkFolder(ports: Ports): Promise<void> {
  const { json } = apiOf(ports);
  const { meta } = await json('GET', '/api/dashboards/uid/cards');
  assert.partialDeepStrictEqual(meta, { folderUid: 'pay', folderTitle: 'Payments' });
  assert.partialDeepStrictEqual(await json('GET', '/api/annotations?tags=shop'), [annotation]);
}
