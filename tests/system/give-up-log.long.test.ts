import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

let dir: string;
let cluster: Cluster;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-give-up-'));
  cluster = await startCluster({
    dir,
    ports: 'free',
    acceptors: 2,
    flags: { acceptor: ['--acceptor-copies', '0'] },
  });
  await cluster.ready();
});
afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

const signaldb = (...args: string[]) => signaldbCommand(cluster, ...args);

it('fails for the tables that lost rows alone, until an operator gives the log up', async () => {
  const user = createSystemClient({ ports: cluster.ports });
  const other = createSystemClient({ ports: cluster.ports, tenant: 'other' });
  const toLost = createSystemClient({ ports: cluster.portsOf('acceptor-2') });
  const count = async (as: typeof user) => Number((await as.sql('SELECT count(*) AS n FROM traces'))[0]!.n);
  try {
    await user.sendTracesGrpc(shopTrace().request);
    await other.sendTracesGrpc(shopTrace().request);
    await cluster.process('writer').kill();
    await toLost.sendTracesGrpc(shopTrace().request); // on this acceptor's disk alone
    await cluster.remove('acceptor-2', { signal: 'SIGKILL', deleteData: true });
    cluster.process('writer').start();
    await cluster.process('writer').ready();

    expect(
      await until(
        () => count(other).catch((error) => error.message),
        (n) => n === 3,
      ),
    ).toBe(3);
    const refusal = await count(user).catch((error) => error.message);
    const logId = /signaldb logs give-up ([0-9a-f-]{36})/.exec(refusal)?.[1];
    expect(refusal).toContain('up to 3 acknowledged rows');

    const list = async () => JSON.parse(await signaldb('logs', 'list', '--json')) as { logId: string; state: string }[];
    const lost = await until(list, (logs) => logs.some(({ state }) => state === 'lost'));
    expect(lost.find(({ state }) => state === 'lost')).toMatchObject({ logId, tables: ['default.traces'], rows: 3 });
    await expect(signaldb('logs', 'give-up', logId!)).rejects.toThrow(/may lose up to 3 rows/);
    expect(await signaldb('logs', 'give-up', logId!, '--yes')).toContain('up to 3 rows');
    expect(await count(user)).toBe(3);
  } finally {
    await Promise.all([user, other, toLost].map((client) => client.close()));
  }
});
