// A receiver counts as failing after a minute, so this takes over two.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { startCluster } from './cluster.ts';
import { ruleClient, startReceiver } from './rule-client.ts';
import { until } from './until.ts';

it('withholds the heartbeat while the only receiver fails, and tells a second one', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-failing-'));
  const webhook = await startReceiver();
  let status = 410;
  const chat = createServer((_, response) => response.writeHead(status).end('channel_is_archived'));
  await once(chat.listen(0, '127.0.0.1'), 'listening');
  const flags = { runner: [`--rules-heartbeat-url=${webhook.url}/ping`, '--rules-removal-grace-ms=0'] };
  let log = '';
  const onLine = (_: unknown, line: string): void => {
    log += line;
  };
  const cluster = await startCluster({ dir, runners: 2, ports: 'free', isPatient: true, flags, onLine });
  try {
    await cluster.ready(120_000);
    const client = ruleClient(`http://127.0.0.1:${cluster.ports.routerHttp}`);
    const url = `http://127.0.0.1:${(chat.address() as AddressInfo).port}`;
    await client.json('POST', '/api/receivers', { name: 'chat', kind: 'slack', url });
    for (const alert of ['Watchdog', 'Down']) {
      const rules = [{ alert, expr: 'vector(1)', labels: { heartbeat: 'signaldb' } }];
      await client.json('POST', '/api/rules/test', { name: alert, interval: '5s', rules });
    }
    await until(() => log.includes('the heartbeat is withheld'), 'the heartbeat stops', 150_000);
    expect((await client.call('GET', '/api/alert-deliveries')).text).toContain('410 (channel_is_archived)');

    const beats = webhook.alertsAt('/ping', 'Watchdog').length;
    const told = () => webhook.alertsAt('/pager', 'SignalDBReceiverFailing');
    await client.json('POST', '/api/receivers', { name: 'pager', url: `${webhook.url}/pager` });
    await until(() => told().length > 0, 'the second receiver is told', 90_000);
    await until(() => webhook.alertsAt('/ping', 'Watchdog').length > beats, 'the heartbeat goes on');
    expect(told()[0]!.labels).toEqual({ alertname: 'SignalDBReceiverFailing', receiver: 'chat', severity: 'critical' });
    status = 200;
    await until(() => told().at(-1)!.status === 'resolved', 'the alert ends', 90_000);
  } finally {
    await cluster.stop('SIGKILL');
    webhook.close();
    chat.close().closeAllConnections();
    rmSync(dir, { recursive: true, force: true });
  }
}, 400_000);
