import { cancelled } from '../call-failure.ts';
import type { CallOptions, FlightClient } from '../client.ts';
import { connectFlight } from '../connect.ts';
import { type FlightEndpoint, type FlightInfo, REUSE_CONNECTION_LOCATION } from '../flight-info.ts';
import type { FlightMessage } from '../flight-message.ts';
import { SchemaTracker } from '../stream/schema-tracker.ts';
import { splitMessage } from '../stream/split-message.ts';
import { EndpointFetch } from './endpoint-fetch.ts';
import { KeptEndpoint } from './kept-endpoint.ts';
import { remainingOptions } from './remaining-options.ts';

/** `metadata` is sent with every call, including those to other locations. `timeoutMs` applies to the whole fetch. */
export interface FetchOptions extends Pick<CallOptions, 'metadata' | 'signal' | 'timeoutMs'> {
  /**
   * Opens clients for other locations. The caller closes them. By default, `connectFlight` without options is used and
   * the clients are closed after the fetch. Note that such clients send no credentials.
   */
  readonly connect?: (location: string) => FlightClient;
  /** How many endpoints are fetched concurrently. Default 4. */
  readonly parallel?: number;
  /**
   * The number of bytes that may wait, for all endpoints together. One message of each endpoint and the buffers of the
   * clients come on top. Default 32 MiB.
   */
  readonly bufferBytesMax?: number;
}

/**
 * Fetches a flight with several concurrent calls. Messages come in the order of the endpoints if the flight is
 * `ordered`, otherwise as they arrive. Fetching starts with the first read. Leaving the stream early cancels all calls,
 * and so does a failed call. Schemas are announced as in a single stream. The locations of an endpoint are tried in
 * order until one answers. Waiting endpoints are renewed before they expire.
 */
export function fetchFlight(
  client: FlightClient,
  info: Pick<FlightInfo, 'endpoints' | 'ordered'>,
  options: FetchOptions = {},
): AsyncIterable<FlightMessage> {
  return fetchEndpoints(client, info.endpoints, { ...options, ordered: info.ordered });
}

/** Like `fetchFlight`, but for a stream of endpoints, such as that of `pollFlight`. */
export function fetchEndpoints(
  client: FlightClient,
  endpoints: Iterable<FlightEndpoint> | AsyncIterable<FlightEndpoint>,
  options: FetchOptions & { readonly ordered?: boolean } = {},
): AsyncIterable<FlightMessage> {
  return { [Symbol.asyncIterator]: () => new FlightFetch(client, endpoints, options) };
}

const reuseScheme = REUSE_CONNECTION_LOCATION.slice(0, REUSE_CONNECTION_LOCATION.indexOf(':') + 1);

class FlightFetch implements AsyncIterator<FlightMessage, undefined> {
  readonly #source: Iterable<FlightEndpoint> | AsyncIterable<FlightEndpoint>;
  readonly #options: FetchOptions & { readonly ordered?: boolean };
  readonly #parallel: number;
  /** The client that returned the endpoints. */
  readonly #home: FlightClient;
  /** The clients for other locations that this fetch has opened, and closes. */
  readonly #opened = new Map<string, FlightClient>();
  readonly #controller = new AbortController();
  /** A schema that one stream has announced isn't announced again by the next. */
  readonly #schema = new SchemaTracker();
  readonly #waiting: KeptEndpoint[] = [];
  #active: EndpointFetch[] = [];
  #ready: FlightMessage[] = [];
  #state: 'new' | 'open' | 'over' = 'new';
  #sourceEnded = false;
  #sourceIterator: AsyncIterator<FlightEndpoint> | undefined;
  #failure: { readonly error: unknown } | undefined;
  #callOptions: () => CallOptions = () => ({});
  #wake: (() => void) | undefined;

  constructor(
    client: FlightClient,
    source: Iterable<FlightEndpoint> | AsyncIterable<FlightEndpoint>,
    options: FetchOptions & { readonly ordered?: boolean },
  ) {
    this.#source = source;
    this.#options = options;
    this.#parallel = Math.max(1, options.parallel ?? 4);
    this.#home = client;
  }

  async next(): Promise<IteratorResult<FlightMessage, undefined>> {
    if (this.#state === 'new') this.#start();
    for (;;) {
      if (this.#failure && this.#state === 'open') {
        this.#stop();
        throw this.#failure.error;
      }
      if (this.#state === 'over') return { done: true, value: undefined };
      const value = this.#ready.shift() ?? this.#take();
      if (value) return { done: false, value };
      if (this.#sourceEnded && this.#active.length === 0 && this.#waiting.length === 0) {
        this.#stop();
        continue;
      }
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async return(): Promise<IteratorResult<FlightMessage, undefined>> {
    this.#stop();
    return { done: true, value: undefined };
  }

  #start(): void {
    this.#state = 'open';
    const { metadata, signal, timeoutMs } = this.#options;
    const given = { ...(metadata && { metadata }), ...(timeoutMs !== undefined && { timeoutMs }) };
    this.#callOptions = remainingOptions({ ...given, signal: this.#controller.signal });
    if (signal?.aborted) this.#onAbort();
    else signal?.addEventListener('abort', this.#onAbort, { once: true });
    this.#readSource().then(
      () => {
        this.#sourceEnded = true;
        this.#changed();
      },
      (error) => this.#fail(error),
    );
  }

  /**
   * Endpoints are small, and whether there are more is known only by reading, so they are read as soon as they arrive.
   */
  async #readSource(): Promise<void> {
    const source = this.#source;
    if (Symbol.iterator in source) {
      for (const endpoint of source) this.#add(endpoint);
      return;
    }
    const iterator = source[Symbol.asyncIterator]();
    this.#sourceIterator = iterator;
    for (let step = await iterator.next(); !step.done && this.#state === 'open'; step = await iterator.next()) {
      this.#add(step.value);
    }
    this.#sourceIterator = undefined;
  }

  #add(endpoint: FlightEndpoint): void {
    this.#waiting.push(new KeptEndpoint(endpoint, this.#home, this.#callOptions()));
    this.#fill();
  }

  /** Starts to fetch as many endpoints as allowed. */
  #fill(): void {
    while (this.#state === 'open' && this.#active.length < this.#parallel) {
      const kept = this.#waiting.shift();
      if (!kept) return;
      this.#active.push(
        new EndpointFetch(kept, {
          homeLocation: this.#home.location,
          clientAt: (location) => this.#clientAt(location),
          callOptions: this.#callOptions,
          bufferBytesMax: (this.#options.bufferBytesMax ?? 32 << 20) / this.#parallel,
          signal: this.#controller.signal,
          onChange: (failure) => (failure ? this.#fail(failure.error) : this.#changed()),
        }),
      );
    }
  }

  #clientAt(location: string): FlightClient {
    if (location.startsWith(reuseScheme) || location === this.#home.location) return this.#home;
    if (this.#options.connect) return this.#options.connect(location);
    const client = this.#opened.get(location) ?? connectFlight(location);
    this.#opened.set(location, client);
    return client;
  }

  /** The next message: from the first endpoint if the flight is ordered, otherwise from each endpoint in turn. */
  #take(): FlightMessage | undefined {
    const rounds = this.#options.ordered ? Math.min(1, this.#active.length) : this.#active.length;
    for (let i = 0; i < rounds; i++) {
      const fetch = this.#active[0]!;
      const message = fetch.take();
      if (!this.#options.ordered) this.#active.push(this.#active.shift()!);
      if (!message) continue;
      const [first, ...rest] = splitMessage(message, this.#schema);
      this.#ready = rest;
      if (first) return first;
      i--;
    }
    const before = this.#active.length;
    this.#active = this.#active.filter((fetch) => !fetch.over);
    if (this.#active.length === before) return undefined;
    this.#fill();
    return this.#active.length > 0 ? this.#take() : undefined;
  }

  #changed(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#controller.abort();
    this.#changed();
  }

  #stop(): void {
    if (this.#state === 'over') return;
    this.#state = 'over';
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    this.#controller.abort();
    for (const kept of this.#waiting.splice(0)) kept.release();
    this.#sourceIterator?.return?.()?.catch(() => {});
    this.#active = [];
    this.#ready = [];
    for (const client of this.#opened.values()) void client.close();
    this.#changed();
  }

  readonly #onAbort = (): void => this.#fail(cancelled());
}
