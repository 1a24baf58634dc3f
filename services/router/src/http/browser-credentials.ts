// What pages in a browser need for authentication.
import type { IncomingHttpHeaders } from 'node:http';
import { tenantHeader } from '@signaldb/access';
import type { FastifyInstance } from 'fastify';

/**
 * A page can't set the headers of a WebSocket, and a URL would get into logs. So it offers the subprotocols
 * `bearer.<token>` and `tenant.<name>`, with the values in base64url. They become headers, unless a proxy has set those.
 */
function takeSubprotocols(headers: IncomingHttpHeaders): void {
  const others: string[] = [];
  for (const offered of headers['sec-websocket-protocol']?.split(',') ?? []) {
    const [, kind, encoded = ''] = /^\s*(bearer|tenant)\.([\w-]*)\s*$/.exec(offered) ?? [];
    const value = Buffer.from(encoded, 'base64url').toString();
    if (kind === 'bearer') headers.authorization ??= `Bearer ${value}`;
    else if (kind === 'tenant') headers[tenantHeader] ??= value;
    else others.push(offered.trim());
  }
  // The server repeats one of the remaining subprotocols in its answer.
  headers['sec-websocket-protocol'] = others.join(', ') || undefined;
}

/** Call it before accounts are admitted. */
export function acceptBrowserCredentials(app: FastifyInstance): void {
  app.addHook('onRequest', ({ raw }, _reply, done) => {
    if (raw.headers['sec-websocket-protocol']) takeSubprotocols(raw.headers);
    done();
  });
  // If Basic authentication is offered, a browser opens its own dialog over the page's sign-in.
  app.addHook('onSend', (request, reply, payload, done) => {
    if (reply.statusCode === 401 && request.headers['x-requested-with'])
      reply.header('www-authenticate', 'Bearer realm="SignalDB"');
    done(null, payload);
  });
}
