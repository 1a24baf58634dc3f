// Sends the PromQL queries of one evaluation through one call, as `queryStream` describes it.
import { addAbortListener, EventEmitter, on } from 'node:events';
import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { queryStream, type Ticket, ticketMessage } from '@signaldb/protocol';

interface Limits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/** A call ends after this time without a query, so it doesn't delay a querier's stop. */
const idleMsMax = 500;

type Querier = Pick<FlightClient, 'doExchange'>;

class Call {
  readonly querier: Querier;
  readonly stop = new AbortController();
  isConfirmed = false;
  idleTimer: NodeJS.Timeout | undefined;
  readonly #sent = new EventEmitter();
  readonly #responses: AsyncIterator<FlightMessage>;

  constructor(querier: Querier) {
    const sent = on(this.#sent, 'message', { close: ['end'] });
    async function* requests(): AsyncGenerator<FlightMessage> {
      for await (const [appMetadata] of sent) yield { appMetadata };
    }
    this.querier = querier;
    this.#responses = querier.doExchange(requests(), { signal: this.stop.signal })[Symbol.asyncIterator]();
  }

  send(appMetadata: Uint8Array): void {
    this.#sent.emit('message', appMetadata);
  }

  async receive(): Promise<FlightMessage> {
    const { done, value } = await this.#responses.next();
    if (done) throw new GrpcError(Status.UNAVAILABLE, 'the querier’s response ended early');
    return value;
  }

  /** The querier ends the call when it has no more tickets. */
  end(): void {
    clearTimeout(this.idleTimer);
    this.#sent.emit('end');
    this.#responses.next().catch(() => {});
  }
}

/** The queries of one tenant. */
export class QueryStream {
  readonly #tenant: string;
  readonly #seal: (message: Uint8Array) => Uint8Array;
  /** A call that waits for a query. */
  #idle: Call | undefined;

  constructor(tenant: string, seal: (message: Uint8Array) => Uint8Array) {
    this.#tenant = tenant;
    this.#seal = seal;
  }

  /** Like `DoGet`. A query that fails or is cancelled ends its call, and the next one starts another. */
  async *get(querier: Querier, ticket: Ticket, limits: Limits): AsyncGenerator<FlightMessage> {
    const bytes = ticketMessage.encode(ticket);
    limits.signal.throwIfAborted();
    const call = this.#take(querier);
    const late = () => call.stop.abort(new GrpcError(Status.DEADLINE_EXCEEDED, `the limit is ${limits.timeoutMs} ms`));
    const timer = setTimeout(late, limits.timeoutMs);
    using _ = addAbortListener(limits.signal, () => call.stop.abort());
    let isAnswered = false;
    try {
      call.send(bytes);
      if (!call.isConfirmed) await call.receive();
      call.isConfirmed = true;
      while (!isAnswered) {
        const message = await call.receive();
        isAnswered = !!message.appMetadata?.length;
        yield message;
      }
    } catch (error) {
      throw call.stop.signal.reason instanceof GrpcError ? call.stop.signal.reason : error;
    } finally {
      clearTimeout(timer);
      if (!isAnswered) call.stop.abort();
      if (call.stop.signal.aborted) call.end();
      else this.#keep(call);
    }
  }

  #take(querier: Querier): Call {
    const idle = this.#idle;
    this.#idle = undefined;
    clearTimeout(idle?.idleTimer);
    if (idle?.querier === querier) return idle;
    idle?.end();
    const call = new Call(querier);
    call.send(this.#seal(queryStream.encode({ tenant: this.#tenant, streamOf: 'promql' })));
    return call;
  }

  #keep(call: Call): void {
    this.#idle?.end();
    this.#idle = call;
    call.idleTimer = setTimeout(() => {
      this.#idle = undefined;
      call.end();
    }, idleMsMax);
  }
}
