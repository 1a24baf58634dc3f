import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { createRandom } from '../../bench/shop/random.ts';
import { type Database, openDatabase } from '../chaos/checks/database.ts';
import { createLedger } from '../chaos/checks/ledger.ts';
import { noRepeats } from '../chaos/checks/repeats.ts';
import { findViolations } from '../chaos/checks/violations.ts';
import { type Balancer, startBalancer } from '../chaos/clients/balancer.ts';
import { type QueryLoad, startQueryLoad } from '../chaos/clients/query-load.ts';
import { startSpanLoad } from '../chaos/clients/span-load.ts';
import type { Load } from '../chaos/clients/steady.ts';
import { type Cluster, type ClusterPorts, type ProcessName, startCluster } from './cluster.ts';
import { until } from './until.ts';

const timeoutMs = 300_000;
/** After this time, a router or querier has cancelled all calls that aren't queries or writes. */
const otherCallsEndMs = 6500;

describe('planned stops, with two processes of each service and three of the control plane', () => {
  const ledger = createLedger();
  /** Like Kubernetes, the balancers send no new connections to these. */
  const unready = new Set<ProcessName>();
  const balancers: Balancer[] = [];
  let leader: ProcessName = 'flowctl';
  let dir: string;
  let cluster: Cluster;
  let database: Database;
  let senders: Load[] = [];
  let queries: QueryLoad;

  async function balance(service: 'router' | 'acceptor', port: Exclude<keyof ClusterPorts, 'ops'>): Promise<number> {
    const ready = () => ([service, `${service}-2`] as const).filter((name) => !unready.has(name));
    const servers = () => ready().map((name) => ({ host: '127.0.0.1', port: cluster.portsOf(name)[port] }));
    balancers.push(await startBalancer(servers));
    return balancers.at(-1)!.port;
  }

  async function restart(name: ProcessName): Promise<void> {
    unready.add(name);
    expect(await cluster.process(name).kill('SIGTERM')).toBe(0);
    cluster.process(name).start();
    await cluster.process(name).ready();
    unready.delete(name);
  }

  const moreWrites = (count = ledger.acknowledged + 200) =>
    until(
      async () => ledger.acknowledged,
      (now) => now >= count,
    );

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-planned-stops-'));
    cluster = await startCluster({
      ...{ dir, ports: 'free', controlPlanes: 3, acceptors: 2, writers: 2, queriers: 2, routers: 2 },
      // As in the Helm chart, but with a shorter delay.
      flags: {
        router: ['--router-stop-delay-ms', '1000'],
        acceptor: ['--acceptor-drain-ms-max', '60000'],
        querier: ['--querier-log-move-wait-ms-max', '30000'],
      },
      onLine(name, line) {
        if (line.includes('this node serves the control plane')) leader = name;
      },
    });
    await cluster.ready();
    const httpPort = await balance('router', 'routerHttp');
    database = openDatabase({ httpPort, flightPort: await balance('router', 'routerFlight') });
    const common = { ledger, spansPerSecond: 150, hasLostClients: false, random: createRandom(1), onFailure() {} };
    senders = [
      startSpanLoad({ ...common, seed: 1, protocol: 'http', port: httpPort }),
      startSpanLoad({ ...common, seed: 2, port: await balance('acceptor', 'otlpGrpc') }),
    ];
    await moreWrites();
    queries = startQueryLoad({ url: `http://127.0.0.1:${httpPort}`, database, ledger, pauseMs: 400 });
  }, timeoutMs);

  afterAll(async () => {
    await Promise.all([...senders, queries].map((load) => load?.stop()));
    await database?.close();
    await Promise.all(balancers.map((balancer) => balancer.close()));
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  }, timeoutMs);

  it.each<[string, () => ProcessName[]]>([
    ['a querier', () => ['querier']],
    ['a writer', () => ['writer']],
    ['an acceptor', () => ['acceptor']],
    ['a router', () => ['router']],
    ['the leader of the control plane', () => [leader]],
    ['one of each kind, as in an upgrade', () => ['querier-2', 'writer-2', 'acceptor-2', 'router-2', leader]],
    ['all queriers and writers', () => ['querier', 'querier-2', 'writer', 'writer-2']],
  ])(
    'fail no query and no sender: %s',
    async (_, names) => {
      const outcomes = await queries.during(async () => {
        await Promise.all(names().map(restart));
        await moreWrites();
      });
      expect(outcomes.length).toBeGreaterThan(0);
      expect(outcomes.flatMap(({ failure }) => failure ?? [])).toEqual([]);
      expect(ledger.requestsGivenUp).toBe(0);
    },
    timeoutMs,
  );

  it(
    'store each span once',
    async () => {
      await Promise.all([...senders, queries].map((load) => load.stop()));
      expect(ledger.requestsGivenUp).toBe(0);
      // Until the next commit, a query may see a repeated write twice.
      const violations = async () =>
        findViolations(ledger, await database.ids({ name: 'traces', idColumn: 'span_id' }), noRepeats);
      await until(violations, (found) => found.length === 0);
    },
    timeoutMs,
  );

  it(
    'let a slow write end',
    async () => {
      const url = `http://127.0.0.1:${cluster.portsOf('router-2').routerHttp}/v1/logs`;
      const write = request(url, { method: 'POST', headers: { 'content-type': 'application/json' } });
      const responded = once(write, 'response');
      write.write('{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":');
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
