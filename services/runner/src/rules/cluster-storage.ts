// The queries and writes of one tenant's rules, sent to queriers and acceptors.
import { setImmediate } from 'node:timers/promises';
import { clockOffsetMsMax, rendezvous, whileLeased } from '@signaldb/cluster';
import type { FlightClient } from '@signaldb/flight';
import { createHmacSeal } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  busyHeader,
  callAction,
  type QueryOutcome,
  queryOutcome,
  ruleOrigin,
  type Ticket,
  tenantHeader,
  ticketKeyPurpose,
  ticketMessage,
  writeSamples,
} from '@signaldb/protocol';
import {
  NoCapacityError,
  RejectedSamplesError,
  type RuleQuery,
  type RuleStorage,
  type Sample,
  UnavailableError,
  type WrittenSample,
} from '@signaldb/rules';
import { createBackoff } from '@signaldb/runtime/async';
import type { RecordBatch } from 'apache-arrow';
import type { RunnerHost } from '../host.ts';
import type { RulesConfig } from './config.ts';
import { restricted } from './owners.ts';
import { samplesIn, ticketOf } from './query-results.ts';
import { QueryStream } from './query-stream.ts';
import { writeRequests } from './remote-write.ts';
import type { SqlSlots } from './sql-slots.ts';

export interface StorageOptions {
  readonly host: Pick<RunnerHost, 'membership' | 'clients' | 'access' | 'querier'>;
  readonly config: Pick<RulesConfig, 'queryTimeoutMs' | 'seriesMax'>;
  readonly tenant: string;
  /** The team with whose selectors the queries read. */
  readonly owner?: string | undefined;
  /** The id of the rules' group. Groups take turns for slots. */
  readonly group?: string;
  /** Limits the SQL statements that run at once. The wait for an available querier takes no slot. */
  readonly sqlSlots?: SqlSlots;
  /** Until this Unix time in milliseconds, calls to unavailable services are repeated. */
  readonly retryUntilMs: number;
  readonly signal: AbortSignal;
}

const writeTimeoutMs = 15_000;
const resultBytesMax = 128 << 20;

const tooLarge = (what: string) => new Error(`the result has more than ${what}; aggregate the query`);

const isTemporary = ({ code, metadata }: GrpcError, role: string): boolean =>
  code === Status.UNAVAILABLE ||
  (code === Status.RESOURCE_EXHAUSTED && (role === 'acceptor' || !!metadata?.has(busyHeader)));

/** Its calls reject with an Error whose message is meant for the rule's author. */
export class ClusterStorage implements RuleStorage {
  readonly pause = () => setImmediate();
  readonly #options: StorageOptions;
  readonly #stream: QueryStream;

  constructor(options: StorageOptions) {
    this.#options = options;
    this.#stream = new QueryStream(options.tenant, (message) => this.#seal(message));
  }

  async query(query: RuleQuery): Promise<Sample[]> {
    const { tenant, config } = this.#options;
    const ticket = ticketOf(query, { tenant, limit: config.seriesMax });
    return samplesIn(await this.run(ticket, query), query.language);
  }

  /** The complete result of a ticket. */
  run(ticket: Ticket, { name = '' }: Pick<RuleQuery, 'name'>): Promise<readonly RecordBatch[]> {
    const { host, config, owner, group = '', sqlSlots } = this.#options;
    return this.#call('querier', (querier, signal) => {
      const origin = ruleOrigin(name, owner, { group, limitMs: config.queryTimeoutMs });
      const sent = { ...restricted(host.access, ticket, owner), origin };
      const fetch = (attempt: AbortSignal) => this.#fetch(querier, sent, attempt);
      return sqlSlots && ticket.kind === 'sql' ? sqlSlots.run(group, signal, fetch) : fetch(signal);
    });
  }

  async write(samples: readonly WrittenSample[], timeMs: number): Promise<void> {
    const { tenant, signal } = this.#options;
    const options = { metadata: { [tenantHeader]: tenant }, signal, timeoutMs: writeTimeoutMs };
    let rejection: Error | undefined;
    for (const request of writeRequests(samples, timeMs)) {
      try {
        await this.#call('acceptor', (acceptor) => callAction(acceptor, writeSamples, request, options));
      } catch (error) {
        const code = ((error as Error).cause as GrpcError | undefined)?.code;
        if (code === Status.RESOURCE_EXHAUSTED) throw new NoCapacityError((error as Error).message);
        if (code !== Status.INVALID_ARGUMENT) throw error;
        rejection ??= new RejectedSamplesError((error as Error).message);
      }
    }
    if (rejection) throw rejection;
  }

  /** Each attempt goes to a service that hasn't failed yet. The tenant's usual one is first, because of its caches. */
  async #call<T>(role: string, attempt: (client: FlightClient, signal: AbortSignal) => Promise<T>): Promise<T> {
    const { host, tenant, retryUntilMs, signal } = this.#options;
    const backoff = createBackoff();
    const failed = new Set<string>();
    const untried = () => host.membership.services(role).filter(({ serviceId }) => !failed.has(serviceId));
    for (;;) {
      signal.throwIfAborted();
      const services = untried();
      const service = services.length > 1 ? rendezvous(tenant, services, ({ serviceId }) => serviceId) : services[0];
      try {
        if (!service) throw new GrpcError(Status.UNAVAILABLE, `no ${role} is available`);
        failed.add(service.serviceId);
        const client = host.clients.get(service.location);
        // Only queries to another process watch the lease. A write has a short timeout instead.
        if (role !== 'querier' || host.querier) return await attempt(client, signal);
        const watch = { membership: host.membership, service, hasAlternative: () => untried().length > 0, signal };
        return await whileLeased(watch, (leased) => attempt(client, leased));
      } catch (error) {
        if (!(error instanceof GrpcError)) throw error;
        if (isTemporary(error, role) && untried().length > 0) continue;
        if (!isTemporary(error, role)) throw new Error(error.details, { cause: error });
        if (Date.now() >= retryUntilMs) throw new UnavailableError(error.details, { cause: error });
      }
      failed.clear();
      await backoff.wait(signal);
    }
  }

  async #fetch(querier: FlightClient, ticket: Ticket, signal: AbortSignal): Promise<readonly RecordBatch[]> {
    const { host, config } = this.#options;
    const timeoutMs = config.queryTimeoutMs;
    const answer =
      host.querier && ticket.kind === 'promql'
        ? host.querier.answer(ticket, { signal, timeoutMs, tooLong: `the limit is ${timeoutMs} ms` })
        : this.#overFlight(querier, ticket, signal);
    const { batches, outcome } = await answer.catch((error: GrpcError) => {
      if (error.code !== Status.DEADLINE_EXCEEDED) throw error;
      throw new Error(`the query took too long (rules.queryTimeoutMs): ${error.details}`);
    });
    if (outcome.status !== 'COMPLETE')
      throw new GrpcError(Status.UNAVAILABLE, `the result would be incomplete: ${outcome.reasons.join('; ')}`);
    if (outcome.isCut) throw tooLarge(`${'limit' in ticket ? ticket.limit : config.seriesMax} series`);
    return batches;
  }

  #seal(message: Uint8Array): Uint8Array {
    const { clusterKey } = this.#options.host.access;
    const key = clusterKey.derive(ticketKeyPurpose);
    return createHmacSeal({ key, lifetimeMs: clockOffsetMsMax, nowMs: clusterKey.now }).seal(message);
  }

  async #overFlight(querier: FlightClient, ticket: Ticket, signal: AbortSignal) {
    const { config } = this.#options;
    const limits = { signal, timeoutMs: config.queryTimeoutMs };
    // Only the queries of an evaluation have a view.
    const messages =
      ticket.kind === 'promql' && ticket.view !== undefined
        ? this.#stream.get(querier, ticket, limits)
        : querier.doGet(this.#seal(ticketMessage.encode(ticket)), limits);
    const batches: RecordBatch[] = [];
    let [rows, bytes] = [0, 0];
    let outcome: QueryOutcome | undefined;
    for await (const { batch, appMetadata } of messages) {
      if (appMetadata?.length) outcome = queryOutcome.parse(appMetadata);
      if (!batch?.numRows) continue;
      batches.push(batch);
      rows += batch.numRows;
      bytes += batch.data.byteLength;
      if (ticket.kind === 'sql' && rows > config.seriesMax)
        throw tooLarge(`${config.seriesMax} rows (rules.seriesMax)`);
      if (bytes > resultBytesMax) throw tooLarge(`${resultBytesMax} bytes`);
    }
    if (!outcome) throw new GrpcError(Status.UNAVAILABLE, 'the querier’s response ended early');
    return { batches, outcome };
  }
}
