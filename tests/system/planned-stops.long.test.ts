import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { type RedundantCluster, type Role, startRedundant } from '../../bench/stops/redundant.ts';
import { noRepeats } from '../chaos/checks/repeats.ts';
import { findViolations } from '../chaos/checks/violations.ts';
import type { Cluster } from './cluster.ts';
import { isShort } from './short-form.ts';
import { until } from './until.ts';

const timeoutMs = 300_000;
/** After this time, a router or querier has cancelled all calls that aren't queries or writes. */
const otherCallsEndMs = 8500;

describe('planned stops, with two processes of each service and three of the control plane', () => {
  let dir: string;
  let system: RedundantCluster;
  let cluster: Cluster;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-planned-stops-'));
    // No lease expires within a test, so only a handover helps. The other times leave room for a busy machine.
    system = await startRedundant({
      ...{ dir, series: 1000 },
      flags: {
        flowctl: ['--flowctl-lease-ms', '3600000'],
        router: ['--router-stop-delay-ms', '4000'],
        acceptor: [
          '--acceptor-drain-ms-max',
          '60000',
          '--acceptor-rebalance-delay-ms',
          '500',
          '--acceptor-stop-delay-ms',
          '4000',
        ],
        querier: ['--querier-log-move-wait-ms-max', '30000'],
      },
    });
    ({ cluster } = system);
    await system.settled();
  }, timeoutMs);

  afterAll(async () => {
    await system?.close();
    rmSync(dir, { recursive: true, force: true });
  }, timeoutMs);

  async function failuresOf(roles: readonly Role[]): Promise<string[]> {
    const outcomes = await system.during(() => system.restart(system.choose(roles)).then(system.settled));
    expect(outcomes.length).toBeGreaterThan(0);
    return outcomes.flatMap(({ failure }) => failure ?? []);
  }

  const pairs: [string, Role[]][] = [
    ['a writer and the leader', ['writer', 'leader']],
    ['an acceptor and a querier', ['acceptor', 'querier']],
  ];
  it.each<[string, Role[]]>([
    ...(isShort ? [] : pairs),
    ['one of each kind, as in an upgrade', ['router', 'querier', 'acceptor', 'writer', 'leader']],
    ['the majority of the control plane', ['follower', 'follower']],
    ['all queriers and writers', ['querier', 'querier', 'writer', 'writer']],
  ])('fail no request: %s', async (_, roles) => expect(await failuresOf(roles)).toEqual([]), timeoutMs);

  it(
    'store each span once',
    async () => {
      await system.stopLoad();
      // Until the next commit, a query may see a repeated write twice.
      const violations = async () =>
        findViolations(system.ledger, await system.database.ids({ name: 'traces', idColumn: 'span_id' }), noRepeats);
      await until(violations, (found) => found.length === 0);
    },
    timeoutMs,
  );

  it(
    'start SQL in a new querier before it gets a query',
    async () => {
      const processesOf = async (name: 'querier' | 'querier-2') => {
        const metrics = await (await fetch(`http://127.0.0.1:${cluster.portsOf(name).ops.querier}/metrics`)).text();
        return Number(/^signaldb_querier_sql_processes(?:\{.*\})? (\d+)/m.exec(metrics)![1]);
      };
      const query = () => system.database.countDistinct({ name: 'traces', idColumn: 'span_id' });
      await until(
        () => query().then(() => processesOf('querier')),
        (count) => count === 1,
      );
      await system.restart(['querier-2']);
      await until(
        () => processesOf('querier-2'),
        (count) => count === 1,
      );
    },
    timeoutMs,
  );

  it(
    'let a slow write end',
    async () => {
      const url = `http://127.0.0.1:${cluster.portsOf('router-2').routerHttp}/v1/logs`;
      const write = request(url, { method: 'POST', headers: { 'content-type': 'application/json' } });
      const responded = once(write, 'response');
      await new Promise((sent) => write.write('{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":', sent));
      const stopped = cluster.process('router-2').kill('SIGTERM');
      await sleep(otherCallsEndMs);
      write.end('{"stringValue":"late"}}]}]}]}');
      const [response] = await responded;
      expect(response.resume().statusCode).toBe(200);
      expect(await stopped).toBe(0);
    },
    timeoutMs,
  );

  it(
    'let a long query end',
    async () => {
      const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
      // The result is larger than all buffers on its way, so the query runs until it has been read.
      const total = 16_000_000;
      let rows = 0;
      let stopped: Promise<unknown> | undefined;
      for await (const batch of await createFlightSqlClient(flight).query(`SELECT * FROM range(${total})`)) {
        rows += batch.numRows;
        if (stopped) continue;
        const names = ['router', 'querier', 'querier-2'] as const;
        stopped = Promise.all(names.map((name) => cluster.process(name).kill('SIGTERM')));
        await sleep(otherCallsEndMs);
      }
      await flight.close();
      expect(rows).toBe(total);
      expect(await stopped).toEqual([0, 0, 0]);
    },
    timeoutMs,
  );
});
