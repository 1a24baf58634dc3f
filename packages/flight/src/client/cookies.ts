import type { Metadata } from '@signaldb/grpc';
import { type ClientMiddleware, mapOptions } from '../wrap-calls.ts';

const COOKIES_MAX = 100;

interface Cookie {
  readonly value: string;
  /** The time of expiry, in ms since 1970. */
  readonly expiresMs: number;
}

/**
 * Stores the cookies that a server sets (`set-cookie`) and sends them with later calls, for servers that identify
 * sessions by cookies. They belong to this client, which has only one server. Closing it closes the inner client.
 * https://www.rfc-editor.org/rfc/rfc6265
 */
export function clientCookies(): ClientMiddleware {
  return (client) => {
    const jar = new CookieJar();
    return mapOptions(client, (options) => {
      const cookie = jar.header();
      return {
        ...options,
        ...(cookie && { metadata: { cookie, ...options.metadata } }),
        onHeaders: (headers) => {
          jar.take(headers);
          options.onHeaders?.(headers);
        },
      };
    });
  };
}

class CookieJar {
  readonly #cookies = new Map<string, Cookie>();

  take(headers: Metadata): void {
    for (const text of headers.getAll('set-cookie')) this.#set(text);
  }

  #set(text: string): void {
    const [pair = '', ...attributes] = text.split(';').map((part) => part.trim());
    const equals = pair.indexOf('=');
    if (equals <= 0) return;
    const name = pair.slice(0, equals);
    const expiresMs = expiryOf(attributes);
    this.#cookies.delete(name);
    if (expiresMs <= Date.now()) return;
    this.#cookies.set(name, { value: pair.slice(equals + 1), expiresMs });
    // The oldest cookie is removed, so that a server can't fill the client's memory.
    if (this.#cookies.size > COOKIES_MAX) this.#cookies.delete(this.#cookies.keys().next().value!);
  }

  header(): string {
    const now = Date.now();
    for (const [name, { expiresMs }] of this.#cookies) if (expiresMs <= now) this.#cookies.delete(name);
    return [...this.#cookies].map(([name, { value }]) => `${name}=${value}`).join('; ');
  }
}

/** `Max-Age` takes precedence over `Expires`. Without either, a cookie is kept as long as the client exists. */
function expiryOf(attributes: readonly string[]): number {
  const attributeOf = (name: string) =>
    attributes.find((attribute) => attribute.toLowerCase().startsWith(`${name}=`))?.slice(name.length + 1);
  const maxAge = attributeOf('max-age');
  if (maxAge !== undefined && /^-?\d+$/.test(maxAge)) return Date.now() + Number(maxAge) * 1000;
  const expires = Date.parse(attributeOf('expires') ?? '');
  return Number.isNaN(expires) ? Number.POSITIVE_INFINITY : expires;
}
