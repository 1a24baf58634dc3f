// What audit records say about a caller.
import type { IncomingMessage } from 'node:http';
import type { Account, Client } from './account.ts';

/** Where a call comes from. gRPC's and Flight's calls have these members. */
export interface CallSource {
  /** An address and a port. */
  readonly peer?: string | undefined;
  readonly metadata?: { get(name: string): string | undefined } | undefined;
}

/** Where an HTTP request comes from. */
export const sourceOfRequest = ({ socket, headers }: IncomingMessage): CallSource => ({
  peer: socket?.remoteAddress && `${socket.remoteAddress}:${socket.remotePort ?? 0}`,
  metadata: { get: (name) => headers[name]?.toString() },
});

const headerLengthMax = 200;

/** The client of a call. Proxies append to X-Forwarded-For, so its end is kept. */
export const clientOf = ({ peer, metadata }: CallSource = {}): Client => ({
  address: peer?.replace(/^\[|\]?:\d+$/g, '').replace(/^::ffff:/i, ''),
  forwarded_for: metadata?.get('x-forwarded-for')?.slice(-headerLengthMax),
  grafana_user: metadata?.get('x-grafana-user')?.slice(0, headerLengthMax),
});

/** The fields of a record that name an account and its client. */
export const callerFields = ({ name, client }: Account): Client & { readonly account: string } => ({
  account: name,
  ...client,
});

const deniedAccounts = new WeakMap<Error, string | undefined>();

/** Notes whose credentials an error rejects although they are genuine. Returns the error. */
export function deniedTo(name: string | undefined, error: Error): Error {
  deniedAccounts.set(error, name);
  return error;
}

/** The name of the account that an error of `Access.admit` has rejected, if the credentials were genuine. */
export const deniedAccountOf = (error: Error): string | undefined => deniedAccounts.get(error);
