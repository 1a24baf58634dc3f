import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

/**
 * Protects a port from the web pages that a user of its machine or network opens. A browser lets any page send a POST
 * request anywhere. With DNS rebinding, a page can also point its own name at 127.0.0.1, and then read the answers.
 * Neither can forge the headers `Origin` and `Host`. gRPC calls aren't checked, because pages can't make them.
 */
export interface BrowserGuard {
  /** Patterns of other origins whose pages may write. See `matchesPattern`. */
  readonly origins?: AllowList | undefined;
  /** The origins for one URL, in place of `origins`. */
  readonly originsFor?: ((url: string) => AllowList | undefined) | undefined;
  /** The URLs for which reading requests of other origins are rejected too. */
  readonly guardsReadsOf?: ((url: string) => boolean) | undefined;
  /** The URLs at which a POST request changes nothing, and so is treated like a GET request. */
  readonly isQuery?: ((url: string) => boolean) | undefined;
  /** If set, a port on a loopback address answers only to IP addresses, to names of this machine, and to these patterns. */
  readonly hosts?: AllowList | undefined;
}

interface AllowList {
  readonly allowed: readonly string[];
  /** The name of the setting, for refusals. */
  readonly setting: string;
}

/** No public DNS server answers for these names. Containers and virtual machines reach their host by the last ones. */
const localNames = ['localhost', '*.localhost', 'localhost.localdomain', 'host.*.internal', '*.docker.internal'];

const readMethods: readonly string[] = ['GET', 'HEAD', 'OPTIONS'];

export const asksForWebSocket = ({ upgrade }: IncomingHttpHeaders): boolean => upgrade?.toLowerCase() === 'websocket';

/** Returns why an HTTP request is refused, or undefined if it may pass. */
export function browserRefusal(
  guard: BrowserGuard,
  request: {
    readonly method: string;
    readonly url?: string;
    readonly headers: IncomingHttpHeaders;
    readonly isOnLoopback: boolean;
  },
): string | undefined {
  const { method, url = '', headers, isOnLoopback } = request;
  const { hosts } = guard;
  const authority = String(headers[':authority'] ?? headers.host ?? '').toLowerCase();
  if (hosts && isOnLoopback) {
    const name = hostOf(authority);
    if (!isLocal(name) && !hosts.allowed.some((pattern) => matchesPattern(hostOf(pattern.toLowerCase()), name)))
      return `The host ${quoted(name)} is not allowed: without authentication, this port answers only to names of its own machine. If the name is yours, add it to the setting ${hosts.setting}.`;
  }
  const { origin } = headers;
  // Browsers hide the answers to a foreign page's requests from it, but not the messages of a WebSocket.
  const isWebSocket = asksForWebSocket(headers);
  const isRead = (readMethods.includes(method) || (method === 'POST' && guard.isQuery?.(url))) && !isWebSocket;
  if (origin === undefined || (isRead && !guard.guardsReadsOf?.(url))) return undefined;
  // Behind a proxy that changes `Host`, only the browser knows that the page has the same origin.
  if (headers['sec-fetch-site'] === 'same-origin' || origin.split('://')[1] === authority) return undefined;
  const origins = guard.originsFor?.(url) ?? guard.origins;
  if (origins?.allowed.some((pattern) => matchesPattern(pattern, origin))) return undefined;
  const advice = origins ? ` If the page is yours, add its origin to the setting ${origins.setting}.` : '';
  const action = isWebSocket ? 'open a WebSocket' : isRead ? 'send this request' : 'write';
  return `Web pages of the origin ${quoted(origin)} may not ${action} to this port.${advice}`;
}

/** Whether a host or an origin matches a pattern, in which each `*` stands for any characters. */
export function matchesPattern(pattern: string, text: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return text === pattern;
  if (!text.startsWith(first)) return false;
  let end = first.length;
  for (const part of parts) {
    const at = text.indexOf(part, end);
    if (at < 0) return false;
    end = at + part.length;
  }
  return text.length - last.length >= end && text.endsWith(last);
}

/** Removes the port, the brackets of an IPv6 address, and the dot of a fully qualified name. */
const hostOf = (authority: string): string => /^\[(.*)\]/.exec(authority)?.[1] ?? authority.replace(/\.?(:\d*)?$/, '');

/** HTTP/1.0 has no host. An IP address involves no DNS. */
function isLocal(name: string): boolean {
  if (name === '' || isIP(name) !== 0 || localNames.some((pattern) => matchesPattern(pattern, name))) return true;
  return name === hostname().toLowerCase();
}

const quoted = (text: string): string => JSON.stringify(text.slice(0, 200));
