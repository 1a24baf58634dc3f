// Requests that the router sends to its own routes for a caller, without a socket. They pass the same checks and limits
// as any other. Credentials can't be repeated for them, because a client's certificate belongs to its connection.
import { randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { Account } from '@signaldb/access';
import type { FastifyInstance, FastifyReply, InjectOptions } from 'fastify';

interface InnerCaller {
  readonly account: Account;
  readonly signal: AbortSignal;
}

/** Names a caller in `waiting`. Its value is random, valid once, and never leaves the process. */
const keyHeader = 'x-signaldb-inner-request';
const waiting = new Map<string, InnerCaller>();

/** Resolves when the response begins. The signal ends the request and its query. */
export async function sendInnerRequest(
  app: FastifyInstance,
  caller: InnerCaller,
  options: Pick<InjectOptions, 'method' | 'url' | 'headers' | 'payload'>,
): Promise<{ readonly status: number; readonly body: Readable }> {
  caller.signal.throwIfAborted();
  const key = randomUUID();
  waiting.set(key, caller);
  try {
    const headers = { ...options.headers, [keyHeader]: key };
    const response = await app.inject({ ...options, headers, payloadAsStream: true });
    return { status: response.statusCode, body: response.stream().setEncoding('utf8') };
  } finally {
    waiting.delete(key);
  }
}

/** The account of an inner request, which from here on ends with its caller's signal. Undefined for other requests. */
export function admitInnerRequest({ request, raw }: FastifyReply): Account | undefined {
  const key = String(request.headers[keyHeader]);
  const caller = waiting.get(key);
  if (!caller) return undefined;
  waiting.delete(key);
  caller.signal.throwIfAborted();
  const end = () => raw.destroy();
  caller.signal.addEventListener('abort', end);
  raw.once('close', () => caller.signal.removeEventListener('abort', end));
  return caller.account;
}
