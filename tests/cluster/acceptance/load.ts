import { setTimeout as sleep } from 'node:timers/promises';
import { statusName } from '@signaldb/grpc';
import { createRandom } from '../../../bench/shop/random.ts';
import { makeTraceRequests } from '../../../bench/spans.ts';
import { type Database, openDatabase } from '../../chaos/checks/database.ts';
import { createLedger } from '../../chaos/checks/ledger.ts';
import { describeOutages, startOutageMeter, tooLong } from '../../chaos/checks/outages.ts';
import { noRepeats, type Repeats } from '../../chaos/checks/repeats.ts';
import { findViolations } from '../../chaos/checks/violations.ts';
import { createOtlpCaller } from '../../chaos/clients/otlp-call.ts';
import { startQueryLoad } from '../../chaos/clients/query-load.ts';
import { type SpanLoadOptions, startSpanLoad } from '../../chaos/clients/span-load.ts';
import { until } from '../../system/until.ts';
import { type Impact, noticedFailures } from './impact.ts';
import type { Mode } from './modes.ts';
import { ingressUrl } from './network.ts';
import type { Release } from './release.ts';

const queryPauseMs = 200;
/** The time between two queries of one client. It is long because the whole cluster has to fit on two cores. */
const clientPauseMs = 5000;

/** Longer than the writers need to commit. Until then, a query may see a repeated write twice. */
const committedMs = 12_000;

/** How long an answer may take after everything is ready again. */
const answerMsMax = 120_000;

/** How long queries may fail while pods are replaced. There may be a single querier, which needs some seconds to start. */
const outageMsMax = 60_000;

/** Each connection reaches a random acceptor. With two acceptors, 20 connections miss one in 1 of 500,000 runs. */
const connectionsToReachAll = 20;
const spansPerConnection = 10;

/**
 * Clients that send spans and retry like OpenTelemetry SDKs, and clients that query them all the time and never retry.
 * OTLP over gRPC and Flight SQL use the Services. All HTTP uses the router's port, through the Ingress if there is one.
 */
export interface ClusterLoad {
  /** Measures what clients notice meanwhile. */
  during(change: string, run: () => Promise<void>): Promise<Impact>;
  /** Runs SQL and searches on a new connection meanwhile. Returns the messages of those that failed. */
  failedQueries(run: () => Promise<unknown>): Promise<string[]>;
  /** Fails unless a request on a new connection is acknowledged at the first attempt. */
  writeAsNewClient(): Promise<void>;
  /** Sends a new tenant's spans on enough connections to reach every acceptor. Fails unless a query counts them all. */
  writeFirstRows(): Promise<void>;
  /** Requests that were sent until now may be stored twice if they were repeated: older writers don't tell others of them. */
  excuseRepeats(): void;
  /**
   * Ends the load. Fails if an acknowledged span is missing, now or in an earlier answer, if one is stored twice, if
   * queries failed for long, or if the mode allows no failure and there was one. Returns a summary.
   */
  verify(): Promise<string>;
}

export async function startLoad(release: Release, mode: Mode): Promise<ClusterLoad> {
  const { tls, hasRoutes, allowsNoFailure, spansPerSecond = 200 } = mode;
  const host = (service: string) => `signaldb-${service}.${release.namespace}.svc.cluster.local`;
  // It has its own tenant, because `helm test` writes too.
  const headers = { authorization: `Bearer ${await release.token()}`, 'x-scope-orgid': 'load' };
  const ledger = createLedger();
  const failures = new Map<string, number>();
  const seed = Math.floor(Math.random() * 2 ** 31);
  const url = new URL(hasRoutes ? ingressUrl('tempo') : `${tls ? 'https' : 'http'}://${host('router')}:3200`);
  let senderCount = 0;
  const startSender = (target: Pick<SpanLoadOptions, 'host' | 'port' | 'tls' | 'protocol'>) => {
    const ownSeed = seed + senderCount++;
    return startSpanLoad({
      ...target,
      headers,
      spansPerSecond: spansPerSecond / 2,
      seed: ownSeed,
      random: createRandom(ownSeed),
      ledger,
      hasLostClients: false,
      onFailure: (status) => failures.set(statusName(status), (failures.get(statusName(status)) ?? 0) + 1),
    });
  };
  const acceptors = { host: host('acceptor'), port: 4317, tls };
  const senders = [
    startSender(acceptors),
    startSender({ host: url.hostname, port: Number(url.port), tls: url.protocol === 'https:', protocol: 'http' }),
  ];
  const table = { name: 'traces', idColumn: 'span_id' };
  const router = { host: host('router'), flightPort: 8082, httpPort: 3200, tls, headers };
  const database = openDatabase(router);
  const incomplete: string[] = [];
  const count: Database['count'] = async (...args) => {
    const { acknowledged } = ledger;
    const found = await database.count(...args);
    if (found < acknowledged) incomplete.push(`a query found ${found} spans after ${acknowledged} were acknowledged`);
    return found;
  };
  const meter = startOutageMeter({ ...database, count }, table, { intervalMs: clientPauseMs, timeoutMs: 15_000 });
  const queries = startQueryLoad({ url: url.origin, headers, database, ledger, pauseMs: clientPauseMs });
  async function writeOnNewConnections(tenant: string, requests: number): Promise<void> {
    const origin = `${tls ? 'https' : 'http'}://${host('acceptor')}:4317`;
    for (const body of makeTraceRequests({ requests, spansPerRequest: spansPerConnection, spansPerSecond, seed })) {
      const caller = createOtlpCaller(origin, { ...headers, 'x-scope-orgid': tenant });
      const attempt = await caller.export(body).finally(() => caller.close());
      if (!attempt.isAcknowledged) throw new Error(`a new client's write failed with ${statusName(attempt.status)}`);
    }
  }
  const impacts: Impact[] = [];
  let excusedUntil = 0;
  const repeats: Repeats = {
    ...noRepeats,
    mayBeStoredTwice: ({ attempts, sentAt }) => attempts > 1 && sentAt <= excusedUntil,
  };
  return {
    async failedQueries(run) {
      const client = openDatabase(router);
      const messages: string[] = [];
      let isRunning = true;
      const ask = async () => {
        do {
          const now = Math.floor(Date.now() / 1000);
          const answers = await Promise.allSettled([client.countDistinct(table), client.search(now - 5, now)]);
          for (const answer of answers) if (answer.status === 'rejected') messages.push(answer.reason.message);
          await sleep(queryPauseMs);
        } while (isRunning);
      };
      const asking = ask();
      try {
        await run();
      } finally {
        isRunning = false;
        await asking;
        await client.close();
      }
      return messages;
    },
    writeAsNewClient: () => writeOnNewConnections('new-client', 1),
    async writeFirstRows() {
      await writeOnNewConnections('first-rows', connectionsToReachAll);
      const client = openDatabase({ ...router, headers: { ...headers, 'x-scope-orgid': 'first-rows' } });
      const found = await client.count(table, answerMsMax).finally(() => client.close());
      const sent = connectionsToReachAll * spansPerConnection;
      if (found !== sent) throw new Error(`a query found ${found} of a new tenant's ${sent} spans`);
    },
    excuseRepeats() {
      excusedUntil = Date.now();
    },
    async during(change, run) {
      const end = meter.begin(change);
      const first = ledger.requests.length;
      const outcomes = await queries.during(() => run().then(() => end(outageMsMax)));
      const sent = ledger.requests.slice(first);
      while (sent.some(({ state }) => state === 'under way')) await sleep(queryPauseMs);
      impacts.push({
        change,
        queries: outcomes,
        requests: sent.length,
        repeated: sent.filter(({ attempts }) => attempts > 1).length,
        givenUp: sent.filter(({ state }) => state === 'given up').length,
        cpuPressure: meter.outages.at(-1)!.cpuPressure,
      });
      return impacts.at(-1)!;
    },
    async verify() {
      await Promise.all([...senders, queries, meter].map((load) => load.stop()));
      await database.ids(table).catch(() => {}); // SQL ends the wait of a trickle.
      await sleep(committedMs);
      try {
        const ask = () => database.ids(table).catch((error: Error) => error);
        const stored = await until(ask, (answer) => !(answer instanceof Error), answerMsMax);
        const violations = [
          ...findViolations(ledger, stored as Map<string, number>, repeats),
          ...incomplete,
          ...impacts.flatMap(({ queries }) => queries.flatMap((query) => (query.isIncomplete ? [query.failure] : []))),
          ...(allowsNoFailure ? impacts.flatMap(noticedFailures) : []),
          ...tooLong(meter.outages),
        ];
        const failed = [...failures].map(([status, count]) => `${count} × ${status}`).join(', ') || 'none';
        const summary = `${ledger.acknowledged} spans acknowledged; failed attempts: ${failed}; requests given up: ${ledger.requestsGivenUp}`;
        if (ledger.acknowledged === 0) violations.push('nothing was acknowledged');
        if (violations.length > 0)
          throw new Error(
            `${violations.length} violations, seed ${seed}. ${summary}\n${violations.slice(0, 20).join('\n')}`,
          );
        return [summary, 'The longest times without a response to SQL:', ...describeOutages(meter.outages)].join(
          '\n  ',
        );
      } finally {
        await database.close();
      }
    },
  };
}
