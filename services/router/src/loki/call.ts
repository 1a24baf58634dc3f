import { type Expression, parseQuery } from '@signaldb/logql';
import type { QueryOutcome, Ticket } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { RouterConfig } from '../config.ts';
import { one, type QueryString, refuse } from '../http/params.ts';
import { checkComplete, clientGone, type QueryRouteOptions, tenants } from '../http/request.ts';
import { askQueriers } from '../split/ask-queriers.ts';
import { paramsOf } from './params.ts';

type WithoutTenants<T> = T extends unknown ? Omit<T, 'tenant' | 'otherTenants'> : never;
type LogTicket = WithoutTenants<Extract<Ticket, { kind: `log_${string}`; end: bigint }>>;

/** One request to Loki's API. */
export class Call {
  readonly request: FastifyRequest;
  readonly params: QueryString;
  readonly config: RouterConfig;
  readonly reply: FastifyReply;
  readonly #options: QueryRouteOptions;
  #metrics: QueryOutcome['metrics'] | undefined;

  constructor(request: FastifyRequest, reply: FastifyReply, options: QueryRouteOptions) {
    this.request = request;
    this.params = paramsOf(request);
    this.config = options.config;
    this.reply = reply;
    this.#options = options;
  }

  /** The text of the query, which may be empty. */
  get q(): string {
    return one(this.params, 'query') ?? '';
  }

  /** The name of a label in the path. */
  get name(): string {
    return (this.request.params as { name: string }).name || refuse('the path lacks the name of a label');
  }

  /** Parses the query. Refuses the request if it is invalid. */
  parse(): Expression {
    return parseQuery(this.q);
  }

  /** Asks a querier. Refuses the request if the answer may lack rows, unless the request allows that. */
  async ask(ticket: LogTicket): Promise<readonly RecordBatch[]> {
    const [tenant, ...otherTenants] = tenants(this.request);
    const options = { signal: clientGone(this.reply), timeoutMs: this.config.queryTimeoutMs };
    const { batches, outcome } = await askQueriers(
      this.#options.source,
      { ...ticket, tenant: tenant!, otherTenants },
      options,
    );
    checkComplete(this.request, this.reply, outcome);
    this.#metrics = outcome.metrics;
    return batches;
  }

  async askFor<Row>(rows: { parse(batch: RecordBatch): Row[] }, ticket: LogTicket): Promise<Row[]> {
    return (await this.ask(ticket)).flatMap((batch) => rows.parse(batch));
  }

  /** What the request has cost, as `stats` of an answer. */
  statsJson(totalEntriesReturned: number): string {
    const execTime = this.reply.elapsedTime / 1000;
    const { inspectedBytes: bytes = 0, inspectedSpans: lines = 0 } = this.#metrics ?? {};
    const perSecond = (total: number) => (execTime > 0 ? Math.round(total / execTime) : 0);
    const summary = {
      ...{ bytesProcessedPerSecond: perSecond(bytes), linesProcessedPerSecond: perSecond(lines) },
      ...{ totalBytesProcessed: bytes, totalLinesProcessed: lines, execTime, queueTime: 0, totalEntriesReturned },
    };
    return JSON.stringify({ summary });
  }
}
