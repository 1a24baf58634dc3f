import { randomBytes } from 'node:crypto';
import { GrpcError, type Metadata, Status } from '@signaldb/grpc';
import type { CallContext, FlightService, HandshakeMessage } from '../service.ts';
import { deferred } from '../stream/deferred.ts';
import { wrapService } from '../wrap-calls.ts';
import { withAdmission } from './admission.ts';
import type { Authenticator } from './authenticator.ts';
import { createBearerTokens } from './bearer-tokens.ts';
import { type Credentials, credentialsOf } from './credentials.ts';
import { payloadCredentials } from './handshake-payload.ts';
import type { Principal } from './principal.ts';

export interface AuthenticationOptions {
  /** The header of API keys, in lower case. Default `x-api-key`. */
  readonly apiKeyHeader?: string;
}

/**
 * Adds authentication to a service. It serves `handshake`, refuses other calls without a valid principal as
 * UNAUTHENTICATED, and sets `context.principal`. Wrong credentials are refused even if `anonymous` accepts calls
 * without credentials.
 *
 * Calls over the network are checked by their headers, before any message is read. This works only if it is the
 * outermost middleware; otherwise a call is checked when it reaches this one.
 *
 * A handshake accepts the same credentials as other calls. For user and password (in the header, or in the payload), it
 * returns a bearer token in the header `authorization`, and also as payload if the client sent one. A bearer token is
 * returned unchanged.
 */
export function withAuthentication(
  service: Partial<FlightService>,
  authenticator: Authenticator,
  options: AuthenticationOptions = {},
): Partial<FlightService> {
  const gate = new Gate(authenticator, options.apiKeyHeader ?? 'x-api-key');
  const guarded = wrapService(service, {
    unary: async ({ context }, next) => next(await gate.admit(context)),
    stream: ({ context }, next) => deferred(gate.admit(context).then((known) => next(known))),
  });
  const handshake: FlightService['handshake'] = (requests, context) => gate.handshake(requests, context);
  return withAdmission({ ...guarded, handshake }, (context) => gate.admitEarly(context));
}

/** Refuses unknown callers. */
class Gate {
  readonly #authenticator: Authenticator;
  readonly #apiKeyHeader: string;
  readonly #ownTokens: ReturnType<typeof createBearerTokens> | undefined;
  /** The principals of calls that were accepted by their headers and haven't reached the service yet. */
  readonly #early = new WeakMap<Metadata, Principal>();

  constructor(authenticator: Authenticator, apiKeyHeader: string) {
    this.#authenticator = authenticator;
    this.#apiKeyHeader = apiKeyHeader;
    if (authenticator.basic && !authenticator.issue) this.#ownTokens = createBearerTokens({ key: randomBytes(32) });
  }

  async admitEarly(context: CallContext): Promise<void> {
    this.#early.set(context.metadata, await this.#callerOf(context));
  }

  async admit(context: CallContext): Promise<CallContext> {
    const early = this.#early.get(context.metadata);
    if (early) this.#early.delete(context.metadata);
    return { ...context, principal: early ?? (await this.#callerOf(context)) };
  }

  #callerOf(context: CallContext): Promise<Principal> {
    return this.#principalOf(credentialsOf(context.metadata, this.#apiKeyHeader), context);
  }

  async *handshake(requests: AsyncIterable<HandshakeMessage>, context: CallContext): AsyncGenerator<HandshakeMessage> {
    const inHeaders = credentialsOf(context.metadata, this.#apiKeyHeader);
    const credentials = inHeaders ?? (await payloadCredentials(requests));
    const principal = await this.#principalOf(credentials, context);
    const token = await this.#tokenFor(credentials, principal);
    if (token === undefined) return;
    context.responseHeaders.set('authorization', `Bearer ${token}`);
    if (!inHeaders) yield { payload: Buffer.from(token) };
  }

  async #tokenFor(credentials: Credentials | undefined, principal: Principal): Promise<string | undefined> {
    if (credentials?.kind === 'bearer') return credentials.token;
    if (credentials?.kind !== 'basic') return undefined;
    const issued = await (this.#authenticator.issue?.(principal) ?? this.#ownTokens?.issue(principal));
    return issued?.token;
  }

  async #principalOf(credentials: Credentials | undefined, context: CallContext): Promise<Principal> {
    if (credentials?.kind === 'unreadable') {
      throw this.#unauthenticated(`The header "authorization" is invalid: ${credentials.problem}`);
    }
    const principal = credentials ? await this.#known(credentials, context) : await this.#withoutCredentials(context);
    if (principal) return principal;
    const kind = credentials?.kind ?? (context.peerCertificate ? 'certificate' : 'none');
    throw this.#unauthenticated(refusals[kind]);
  }

  async #known(
    credentials: Exclude<Credentials, { kind: 'unreadable' }>,
    context: CallContext,
  ): Promise<Principal | undefined> {
    const authenticator = this.#authenticator;
    switch (credentials.kind) {
      case 'basic':
        return authenticator.basic?.(credentials.user, credentials.password, context);
      case 'apiKey':
        return authenticator.apiKey?.(credentials.key, context);
      case 'bearer':
        return (
          (await this.#ownTokens?.bearer(credentials.token, context)) ??
          authenticator.bearer?.(credentials.token, context)
        );
    }
  }

  async #withoutCredentials(context: CallContext): Promise<Principal | undefined> {
    const { certificate, anonymous } = this.#authenticator;
    const { peerCertificate } = context;
    const named =
      certificate && peerCertificate && (await certificate.call(this.#authenticator, peerCertificate, context));
    return named || anonymous?.call(this.#authenticator);
  }

  #unauthenticated(why: string): GrpcError {
    const { basic, bearer, apiKey, certificate, issue } = this.#authenticator;
    const ways = [
      ...(basic ? ['"authorization: Basic <user:password in base64>"'] : []),
      ...(bearer || issue ? ['"authorization: Bearer <token>"'] : []),
      ...(apiKey ? [`"${this.#apiKeyHeader}: <key>"`] : []),
    ].join(' or ');
    const certificateToo = certificate
      ? `${ways && ', or '}connect with a client certificate that this server trusts`
      : '';
    return new GrpcError(Status.UNAUTHENTICATED, `${why}; ${ways && `send the header ${ways}`}${certificateToo}`);
  }
}

const refusals = {
  basic: 'The user is unknown here or the password is wrong',
  bearer: 'The bearer token is unknown here or has expired',
  apiKey: 'The API key is unknown here',
  certificate: 'The client certificate belongs to an unknown user',
  none: 'The call has no credentials',
} as const;
