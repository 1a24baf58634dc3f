import { GrpcError } from '../wire/grpc-error.ts';
import type { Metadata } from '../wire/metadata.ts';
import { Status } from '../wire/status.ts';

export interface RequestMemoryOptions {
  /** The limit for all requests together. */
  readonly bytesMax: number;
  /** What errors call `bytesMax`. Default `requestBytesMax`. */
  readonly limitName?: string | undefined;
  /** A request is ended if it arrives more slowly than `bytesPerSecondMin` for this time. Default 10 s. */
  readonly stallMsMax?: number;
  /** Default 256. */
  readonly bytesPerSecondMin?: number;
  /** Sent with an error after which the same request may succeed later. */
  readonly retryHint?: Metadata | undefined;
}

/** How the memory gets information about a request and ends it. */
export interface RequestEvents {
  /** Whether the sender has to send more of the request now. False while the server isn't reading it. */
  readonly isArriving: () => boolean;
  /** Whether the sender leaves answers unread, which may keep it from sending more. It then has no time limit. */
  readonly hasUnreadAnswers?: () => boolean;
  /** The size of the complete request, as far as the sender has announced it. */
  readonly announcedBytes: () => number;
  /**
   * Called when the request was ended because it stalled, or because others need its memory. `close` still has to be
   * called.
   */
  readonly onEnded: (reason: GrpcError) => void;
}

/**
 * How much a connection or tenant may use, as a multiple of the free memory. So some memory always stays free for
 * others.
 */
const shareMax = 7;
/** The same for a connection whose tenant uses more than its share. */
const busyTenantShareMax = 1 / 4;
const checkIntervalMsMax = 250;
/** A request is slow if less than this fraction of its current size has arrived between two checks. */
const slowPart = 1 / 64;
/** A request may be ended in favour of requests that have less than this fraction of its size. */
const smallerPart = 1 / 4;

/**
 * Limits the memory that requests use while they arrive and until they are handled, and divides it between senders:
 *
 * - Requests that stall are ended.
 * - If the memory is used up, requests that arrive slowly are ended first, then those that are much larger. A new
 *   request is refused only if there are none.
 * - A connection or tenant can't use all of the memory, but only a multiple of what is free. This doesn't apply to a
 *   single request.
 */
export class RequestMemory {
  readonly #options: Required<RequestMemoryOptions>;
  readonly #requests = new Set<HeldRequest>();
  readonly #shares = new Map<unknown, Share>();
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #checkedAtMs = 0;
  readonly #checkIntervalMs: number;

  constructor({
    bytesMax,
    limitName = 'requestBytesMax',
    stallMsMax = 10_000,
    bytesPerSecondMin = 256,
    retryHint = undefined,
  }: RequestMemoryOptions) {
    this.#options = { bytesMax, limitName, stallMsMax, bytesPerSecondMin, retryHint };
    this.#checkIntervalMs = Math.min(checkIntervalMsMax, stallMsMax / 4);
  }

  /** The memory that all requests use. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Starts a request. @param connection any object that identifies its connection */
  open(connection: object, events: RequestEvents): HeldRequest {
    const request = new HeldRequest(this, this.#join(connection), events);
    this.#requests.add(request);
    this.#timer ??= this.#startChecks();
    return request;
  }

  /** Ends the largest of the requests that arrive slowly. @returns false if there is none */
  endSlow(): boolean {
    return this.#endLargest((request) => request.isSlow);
  }

  #endLargest(isMeant: (request: HeldRequest) => boolean): boolean {
    let largest: HeldRequest | undefined;
    for (const request of this.#requests)
      if ((!largest || request.bytes > largest.bytes) && isMeant(request)) largest = request;
    largest?.end(this.#refusal('The request was ended because others needed its memory'));
    return largest !== undefined;
  }

  #makeRoom(bytes: number): boolean {
    return (
      this.#endLargest((request) => request.isSlow && request.bytes > 0) ||
      this.#endLargest((request) => request.bytes > 0 && request.size * smallerPart > bytes && request.isArriving)
    );
  }

  /** @internal */
  join(tenant: string): Share {
    return this.#join(tenant);
  }

  #join(key: unknown): Share {
    let share = this.#shares.get(key);
    if (!share) {
      share = { key, bytes: 0, requests: 0 };
      this.#shares.set(key, share);
    }
    share.requests++;
    return share;
  }

  /** @internal */
  leave(request: HeldRequest, shares: readonly Share[]): void {
    this.#requests.delete(request);
    for (const share of shares) if (--share.requests === 0) this.#shares.delete(share.key);
  }

  /** @internal Adds or subtracts bytes. @throws GrpcError RESOURCE_EXHAUSTED if there isn't enough memory */
  count(request: HeldRequest, bytes: number, connection: Share, tenant: Share | undefined): void {
    this.#bytes += bytes;
    connection.bytes += bytes;
    if (tenant) tenant.bytes += bytes;
    if (bytes <= 0 || this.#bytes <= this.#options.bytesMax / 2) return;
    while (!this.#hasRoom(connection, tenant))
      if (!this.#makeRoom(request.size)) {
        const { bytesMax, limitName } = this.#options;
        const holder = this.#bytes > bytesMax ? 'All requests together' : 'The requests of this connection or tenant';
        throw this.#refusal(`${holder} take too much of ${limitName} (${bytesMax} bytes)`);
      }
  }

  #hasRoom(connection: Share, tenant: Share | undefined): boolean {
    const free = this.#options.bytesMax - this.#bytes;
    if (free < 0) return false;
    const isTenantBusy = tenant !== undefined && tenant.requests > 1 && tenant.bytes > free * shareMax;
    if (isTenantBusy) return connection.bytes <= free * busyTenantShareMax;
    return connection.requests === 1 || connection.bytes <= free * shareMax;
  }

  #refusal(problem: string): GrpcError {
    return new GrpcError(Status.RESOURCE_EXHAUSTED, `${problem}; try again later`, this.#options.retryHint);
  }

  #startChecks(): NodeJS.Timeout {
    this.#checkedAtMs = performance.now();
    return setInterval(() => this.#check(), this.#checkIntervalMs).unref();
  }

  #check(): void {
    if (this.#requests.size === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      return;
    }
    const nowMs = performance.now();
    // If this process was busy, requests that have arrived may still be unread.
    const wasBusy = nowMs - this.#checkedAtMs > 4 * checkIntervalMsMax;
    this.#checkedAtMs = nowMs;
    const { stallMsMax, bytesPerSecondMin } = this.#options;
    const bytesMin = (stallMsMax / 1000) * bytesPerSecondMin;
    for (const request of this.#requests) {
      const stalled = request.check(wasBusy ? undefined : nowMs, stallMsMax, bytesMin);
      if (stalled === undefined) continue;
      const problem = `The request stopped arriving: ${stalled} bytes came in ${stallMsMax / 1000} s`;
      request.end(new GrpcError(Status.DEADLINE_EXCEEDED, problem));
    }
  }
}

/** The memory that one connection or tenant uses. */
interface Share {
  readonly key: unknown;
  bytes: number;
  requests: number;
}

/** The memory of one request. */
export class HeldRequest {
  readonly #memory: RequestMemory;
  readonly #connection: Share;
  readonly #events: RequestEvents;
  #tenant: Share | undefined;
  #bytes = 0;
  #isClosed = false;
  #arrived = 0;
  #arrivedAtCheck = 0;
  /** The time and the number of bytes at which the current measurement of the sender's speed began. */
  #timed: { readonly sinceMs: number; readonly arrived: number } | undefined;
  /** Whether it arrived slowly between the last two checks. */
  isSlow = false;

  /** @internal */
  constructor(memory: RequestMemory, connection: Share, events: RequestEvents) {
    this.#memory = memory;
    this.#connection = connection;
    this.#events = events;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Its current size, or its size when it is complete. */
  get size(): number {
    return Math.max(this.#bytes, this.#events.announcedBytes());
  }

  get isArriving(): boolean {
    return this.#events.isArriving();
  }

  /** Sets the tenant of the request. Only the first call has an effect. */
  setTenant(tenant: string): void {
    if (this.#isClosed || this.#tenant) return;
    this.#tenant = this.#memory.join(tenant);
    this.#tenant.bytes += this.#bytes;
  }

  /**
   * Counts bytes that have arrived, or memory that was allocated for them. They count until `give` or `close`, even if
   * this call throws.
   * @throws GrpcError RESOURCE_EXHAUSTED if there isn't enough memory
   */
  take(bytes: number): void {
    if (this.#isClosed) return;
    this.#arrived += bytes;
    this.#bytes += bytes;
    this.#memory.count(this, bytes, this.#connection, this.#tenant);
  }

  give(bytes: number): void {
    if (this.#isClosed) return;
    this.#bytes -= bytes;
    this.#memory.count(this, -bytes, this.#connection, this.#tenant);
  }

  /** Releases all of its memory. May be called twice. */
  close(): void {
    if (this.#isClosed) return;
    this.give(this.#bytes);
    this.#isClosed = true;
    this.#memory.leave(this, this.#tenant ? [this.#connection, this.#tenant] : [this.#connection]);
  }

  /** @internal */
  end(reason: GrpcError): void {
    this.#events.onEnded(reason);
    this.close();
  }

  /** @internal Returns how many bytes arrived in the last `stallMsMax`, if they were fewer than `bytesMin`. */
  check(nowMs: number | undefined, stallMsMax: number, bytesMin: number): number | undefined {
    const recent = this.#arrived - this.#arrivedAtCheck;
    this.#arrivedAtCheck = this.#arrived;
    if (nowMs === undefined || !this.isArriving) {
      this.#timed = undefined;
      this.isSlow = false;
      return undefined;
    }
    this.isSlow = this.#timed !== undefined && recent <= this.#bytes * slowPart;
    if (this.#events.hasUnreadAnswers?.()) this.#timed = undefined;
    this.#timed ??= { sinceMs: nowMs, arrived: this.#arrived };
    if (nowMs - this.#timed.sinceMs < stallMsMax) return undefined;
    const arrived = this.#arrived - this.#timed.arrived;
    this.#timed = { sinceMs: nowMs, arrived: this.#arrived };
    return arrived < bytesMin ? arrived : undefined;
  }
}
