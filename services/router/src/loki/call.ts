import type { QueryOutcome, Ticket } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { paramsOf } from '../http/forms.ts';
import { one, type QueryString, reject } from '../http/params.ts';
import { callerOf } from '../http/request.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';

type WithoutTenants<T> = T extends unknown ? Omit<T, 'tenant' | 'otherTenants'> : never;
type LogTicket = WithoutTenants<Extract<Ticket, { kind: `log_${string}`; end: bigint }>>;

/** One request to Loki's API. */
export class Call extends QueryCall {
  readonly request: FastifyRequest;
  readonly params: QueryString;
  readonly reply: FastifyReply;
  #metrics: QueryOutcome['metrics'] | undefined;

  constructor(request: FastifyRequest, reply: FastifyReply, options: QueryRouteOptions) {
    super(options, callerOf(reply));
    this.request = request;
    this.params = paramsOf(request);
    this.reply = reply;
  }

  /** The text of the query, which may be empty. */
  get q(): string {
    return one(this.params, 'query') ?? '';
  }

  /** The name of a label in the path. */
  get name(): string {
    return (this.request.params as { name: string }).name || reject('the path lacks the name of a label');
  }

  /** Asks a querier. Rejects the request if the result may lack rows, unless the request allows that. */
  async ask(ticket: LogTicket): Promise<readonly RecordBatch[]> {
    const { batches, outcome } = await this.run({ ...ticket, ...this.ofTenants });
    this.checkComplete(outcome);
    this.#metrics = outcome.metrics;
    return batches;
  }

  async askFor<Row>(rows: { parse(batch: RecordBatch): Row[] }, ticket: LogTicket): Promise<Row[]> {
    return (await this.ask(ticket)).flatMap((batch) => rows.parse(batch));
  }

  /** What the request has cost, as `stats` of a response. */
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
