// HTTP requests to the source or to SignalDB, with retries and pauses.
import type { Fetch } from '@signaldb/cluster';
import { createBackoff, pause } from '@signaldb/runtime/async';

export interface ServerOptions {
  /** What messages call it, such as `Loki`. */
  readonly name: string;
  /** The base URL, without credentials. */
  readonly url: string;
  readonly fetch: Fetch;
  readonly headers: Readonly<Record<string, string>>;
  /** What to do about a status, or about a server that can't be reached (status 0). */
  readonly advice: (status: number) => string;
  /** The share of the time in which the server may be working on requests. Default: 100. */
  readonly loadPercent?: number;
  readonly warn: (message: string) => void;
}

interface Call {
  readonly params?: Readonly<Record<string, string | number | bigint>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** Makes it a POST request. */
  readonly body?: string | Uint8Array<ArrayBuffer>;
  /** Default: as many as fit into five minutes. */
  readonly attemptsMax?: number;
}

/** The server has responded with an error, or not at all (status 0). */
export class ServerError extends Error {
  readonly status: number;
  /** The beginning of the response's body. */
  readonly reason: string;

  constructor({ name, url, advice }: ServerOptions, path: string, status: number, body: string) {
    const reason = body
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim()
      .slice(0, 500);
    const what = status === 0 ? `at ${url} can't be reached` : `responded to ${url}${path} with ${status}`;
    super(`${name} ${what}: ${reason.replace(/\.$/, '') || 'no reason given'}. ${advice(status)}`.trim());
    this.status = status;
    this.reason = reason;
  }

  /** Whether a request for less data may succeed. Prometheus, Mimir, Loki and Tempo say so only in words. */
  get isTooLarge(): boolean {
    return tooLarge.test(this.reason);
  }
}

const tooLarge =
  /exceed(ed|s) (the )?(sample|max)|(range|interval).* exceeds|max entries limit|larger than|too (large|many (samples|bytes|chunks))|max(imum)? (number )?of (chunks|series)|err-mimir-max-/i;

/** SignalDB recognises a repeated write for ten minutes. */
const retryMsMax = 5 * 60_000;
const timeoutMs = 3 * 60_000;
/** A status 500 is as often a fault of the request as of the moment. */
const internalErrorsMax = 4;

export class Server {
  readonly url: string;
  readonly #options: ServerOptions;
  #hasResponded = false;
  #restUntilMs = 0;

  constructor(options: ServerOptions) {
    this.url = options.url;
    this.#options = options;
  }

  /** Returns the body of a successful response. Repeats the same request while that may help. @throws ServerError */
  async request(path: string, call: Call = {}): Promise<Buffer> {
    const backoff = createBackoff({ firstMs: 200, maxMs: 5000 });
    const deadlineMs = Date.now() + retryMsMax;
    for (let failures = 1; ; failures++) {
      const { status, body, retryAfterMs } = await this.#send(path, call);
      // With 206, Tempo returns what it has found although some blocks have failed.
      if (status >= 200 && status < 300 && status !== 206) return body;
      // The advice for a server that can't be reached is about its URL.
      const options = status === 0 && this.#hasResponded ? { ...this.#options, advice: () => '' } : this.#options;
      const error = new ServerError(
        options,
        path,
        status,
        status === 206 ? 'a partial result' : body.toString('utf8', 0, 2000),
      );
      if (!this.#mayRetry(error, failures) || failures === call.attemptsMax || Date.now() + retryAfterMs > deadlineMs)
        throw error;
      if (failures === 2 && call.attemptsMax === undefined)
        this.#options.warn(`${error.message} Retrying for up to ${retryMsMax / 60_000} minutes.`);
      await Promise.all([backoff.wait(), pause(retryAfterMs)]);
      // The clock may have jumped, for example after the machine was suspended.
      if (Date.now() > deadlineMs) throw error;
    }
  }

  /** @throws ServerError */
  async json<T>(path: string, call: Call = {}): Promise<T> {
    const text = (
      await this.request(path, { ...call, headers: { accept: 'application/json', ...call.headers } })
    ).toString();
    try {
      return JSON.parse(text);
    } catch {
      throw new ServerError(this.#options, path, 200, `expected JSON, not ${text.slice(0, 80)}`);
    }
  }

  /** The text of an endpoint that not every version serves, and that gateways often block. Empty if it is unavailable. */
  async optional(path: string): Promise<string> {
    return String(await this.request(path, { attemptsMax: 3 }).catch(() => ''));
  }

  #mayRetry({ status, isTooLarge }: ServerError, failures: number): boolean {
    // A server that has never responded probably has another address.
    if (status === 0) return this.#hasResponded;
    if (status === 429) return true;
    const isInternal = status === 206 || (status === 500 && !isTooLarge);
    return [502, 503, 504].includes(status) || (isInternal && failures < internalErrorsMax);
  }

  async #send(path: string, { params = {}, headers, body }: Call) {
    const { url, fetch, loadPercent = 100 } = this.#options;
    if (this.#restUntilMs > performance.now()) await pause(this.#restUntilMs - performance.now());
    const query = new URLSearchParams(
      Object.entries(params).map(([name, value]): [string, string] => [name, String(value)]),
    );
    const startedMs = performance.now();
    try {
      const response = await fetch(`${url}${path}${query.size > 0 ? `?${query}` : ''}`, {
        ...(body !== undefined && { method: 'POST', body }),
        headers: { 'user-agent': 'signaldb-import', ...this.#options.headers, ...headers },
        signal: AbortSignal.timeout(timeoutMs),
      });
      this.#hasResponded = true;
      const retryAfterMs = 1000 * Math.max(0, Number(response.headers.get('retry-after')) || 0);
      return { status: response.status, body: Buffer.from(await response.arrayBuffer()), retryAfterMs };
    } catch (error) {
      const { message, code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
      return { status: 0, body: Buffer.from(message || String(code)), retryAfterMs: 0 };
    } finally {
      const nowMs = performance.now();
      this.#restUntilMs = Math.max(this.#restUntilMs, nowMs + (nowMs - startedMs) * (100 / loadPercent - 1));
    }
  }
}
