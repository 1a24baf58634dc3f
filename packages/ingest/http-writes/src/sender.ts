// Who has sent a request with metrics. Routers and acceptors have to agree on it: docs/design/scaling.md.
import type { IncomingMessage } from 'node:http';

/** Names a sender whose address changes, or is shared with others. */
export const senderHeader = 'x-signaldb-sender';
/** With this value of the header, a request is stored by the acceptor that receives it. */
export const anySender = 'any';

/**
 * The sender of a request: its header, else the address that a proxy has forwarded, else the peer's address. Clients can
 * forge it, which only chooses their acceptor. Undefined if any acceptor may take the request.
 */
export function senderOf(header: (name: string) => unknown, peerAddress = ''): string | undefined {
  const named = String(header(senderHeader) ?? '');
  if (named !== '') return named === anySender ? undefined : named;
  const [client] = String(header('x-forwarded-for') ?? '').split(',', 1);
  const address = client!.trim() || peerAddress;
  // Some proxies add the port, which changes with each connection.
  const host = /^\[(.*)\]/.exec(address)?.[1] ?? address.replace(/(\.\d+):\d+$/, '$1');
  return host.replace(/^::ffff:/i, '');
}

/** The same for a request over HTTP. */
export const httpSenderOf = ({ headers, socket }: IncomingMessage): string | undefined =>
  senderOf((name) => headers[name], socket.remoteAddress);

/** The key by which rendezvous hashing chooses among the acceptors' ids. */
export const senderKey = (tenant: string, sender: string): string => `${tenant}/${sender}`;
