/**
 * `acknowledged`: one of the attempts was. `given up`: none was, and there will be no further attempt. Such a request
 * may be stored, but only as a whole and once.
 */
export type RequestState = 'under way' | 'acknowledged' | 'given up';

/** The content of a request. */
export interface RequestContent {
  /** The ids of its spans or rows. */
  readonly ids: readonly string[];
  /** Whether it is stored in parts, of which some may be missing until it is acknowledged. */
  readonly isDivided?: boolean;
  /** Only for spans: their traces. */
  readonly traces?: ReadonlyMap<string, TraceShare>;
}

/** The part of a trace that is in one request. */
export interface TraceShare {
  readonly spans: number;
  /** When its first span begins, in milliseconds since 1970. */
  readonly startMs: number;
}

/** A request and its outcome, however often it was sent. */
export interface SentRequest extends RequestContent {
  readonly number: number;
  readonly sentAt: number;
  attempts: number;
  state: RequestState;
  answeredAt: number;
}

/** What was sent to one table, and what was acknowledged. The database has to agree with it. */
export interface Ledger {
  readonly requests: readonly SentRequest[];
  /** The number of spans or rows. */
  readonly acknowledged: number;
  readonly requestsGivenUp: number;
  /** The greatest number of spans or rows that may be stored. */
  readonly sent: number;
  send(content: RequestContent): SentRequest;
  settle(request: SentRequest, state: 'acknowledged' | 'given up'): void;
  requestOf(id: string): SentRequest | undefined;
}

export function createLedger(): Ledger {
  const requests: SentRequest[] = [];
  const byId = new Map<string, SentRequest>();
  let [acknowledged, requestsGivenUp] = [0, 0];
  return {
    requests,
    get acknowledged() {
      return acknowledged;
    },
    get requestsGivenUp() {
      return requestsGivenUp;
    },
    get sent() {
      return byId.size;
    },
    send(content) {
      const request: SentRequest = {
        ...content,
        number: requests.length,
        sentAt: Date.now(),
        attempts: 0,
        state: 'under way',
        answeredAt: 0,
      };
      requests.push(request);
      for (const id of content.ids) {
        if (byId.has(id)) throw new Error(`the load made the id ${id} twice, so its rows can't be told apart`);
        byId.set(id, request);
      }
      return request;
    },
    settle(request, state) {
      request.state = state;
      request.answeredAt = Date.now();
      if (state === 'given up') requestsGivenUp++;
      else acknowledged += request.ids.length;
    },
    requestOf: (id) => byId.get(id),
  };
}
