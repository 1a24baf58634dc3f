// The OpenID provider's metadata and signing keys, and the check of a token against them.
// https://openid.net/specs/openid-connect-discovery-1_0.html, https://www.rfc-editor.org/rfc/rfc9068#section-4

import { GrpcError, Status } from '@signaldb/grpc';
import type { Logger } from '@signaldb/runtime';
import { Cache } from '@signaldb/runtime/cache';
import type { JSONWebKeySet, JWTVerifyGetKey } from 'jose';
import type { ServerMetadata } from 'openid-client';
import { tokenDigest } from '../access-file.ts';
import type { Claims } from './oidc-claims.ts';
import { standardIssuer } from './oidc-google.ts';
import { isSecureUrl } from './oidc-settings.ts';

/** How long a request to the provider may take. OTLP senders give up after 10 s. */
export const providerTimeoutMs = 5000;
/** A key that the provider has withdrawn is accepted for at most this long. */
const keysAgeMsMax = 5 * 60_000;
/** Clients can cause one reload of the keys in this time. */
const reloadPauseMs = 5000;
/** How far the provider's clock may be ahead. */
export const clockToleranceSeconds = 60;
/** Only those with public keys. With HMAC, a public key could be passed off as the secret. */
const algorithms = [
  ...['RS', 'PS', 'ES'].flatMap((kind) => [256, 384, 512].map((bits) => kind + bits)),
  'EdDSA',
  'Ed25519',
];

const quotedCharactersMax = 200;

export const invalidToken = (problem: string): GrpcError =>
  new GrpcError(Status.UNAUTHENTICATED, `the bearer token ${problem}`);

/** A value from a token or from the provider, for a message. */
export function quoted(value: unknown): string {
  let count = 0;
  // A value that is nested thousands of times would overflow the stack.
  return JSON.stringify(value ?? null, (_, part) => (count++ < quotedCharactersMax ? part : null)).slice(
    0,
    quotedCharactersMax,
  );
}

/**
 * The messages of an error and its causes: `fetch` names the system's error only in a cause. That of a SyntaxError is
 * left out, because it quotes the input.
 */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error) || error instanceof SyntaxError) return '';
  return [error.message, reasonOf(error.cause)].filter(Boolean).join(': ');
}

interface Published {
  readonly metadata: ServerMetadata;
  readonly keys: JWTVerifyGetKey;
  /** The claims of tokens that one of these keys has signed, by the token's digest. */
  readonly verified: Cache<Claims>;
  /** The number of the attempt that loaded them. */
  readonly attempt: number;
}

export interface ProviderOptions {
  readonly issuer: string;
  readonly logger: Pick<Logger, 'info' | 'error'>;
  readonly nowMs: () => number;
}

/** Loads the keys in the background. While the provider is unavailable, the last ones stay in use. */
export class Provider {
  readonly issuer: string;
  readonly #options: ProviderOptions;
  readonly #closed = new AbortController();
  readonly #timer = setInterval(() => void this.#load(), keysAgeMsMax).unref();
  /** Unknown key ids, each with the number of attempts that had begun when it was first seen. */
  readonly #unknownKeys = new Cache<number>({ entriesMax: 1000 });
  #published: Published | undefined;
  #loading: Promise<void> | undefined;
  #attempts = 0;
  #reloadedMs = Number.NEGATIVE_INFINITY;
  /** Why the last attempt failed. */
  #failure: string | undefined;

  constructor(options: ProviderOptions) {
    this.issuer = options.issuer;
    this.#options = options;
    void this.#load();
  }

  /** @throws GrpcError UNAVAILABLE if the provider hasn't responded yet */
  async metadata(): Promise<ServerMetadata> {
    if (!this.#published) await this.#reload();
    if (!this.#published) throw this.#unavailable();
    return this.#published.metadata;
  }

  /**
   * Checks the issuer, the signature and `nbf` of a JWT. The caller checks `aud` and `exp`, which is a number.
   * Undefined if the token is no JWT.
   * @throws GrpcError UNAUTHENTICATED, or UNAVAILABLE if the token may be valid, so that its sender retries
   */
  async verify(token: string): Promise<Claims | undefined> {
    const digest = tokenDigest(token);
    const known = this.#published?.verified.get(digest);
    if (known) return known;
    const unverified = await decodeJwt(token);
    if (!unverified) return undefined;
    const { header, claims } = unverified;
    if (standardIssuer(claims.iss) !== this.issuer)
      throw invalidToken(`has the issuer ${quoted(claims.iss)}, but oidc.issuer is "${this.issuer}"`);
    if (!algorithms.includes(header.alg ?? ''))
      throw invalidToken(
        `has the algorithm ${quoted(header.alg)}; the provider has to use a public key, as RS256 does`,
      );
    if (typeof claims.exp !== 'number') throw invalidToken('has no expiry time (the claim "exp")');
    checkPurpose(header.typ, claims);

    await this.metadata();
    const keyId = quoted(header.kid);
    let outcome = await this.#check(token);
    if (outcome !== 'valid') {
      const seenAt = this.#unknownKeys.get(keyId) ?? this.#attempts;
      if (outcome === 'unknown key') this.#unknownKeys.set(keyId, seenAt);
      await this.#reload();
      outcome = await this.#check(token);
      // Only keys that were loaded after the id was first seen show that the provider doesn't have it.
      if (outcome === 'unknown key' && this.#published!.attempt <= seenAt) throw this.#unavailable();
    }
    if (outcome === 'unknown key') throw invalidToken(`names the key ${keyId}, which the provider doesn't publish`);
    if (outcome === 'wrong signature') throw invalidToken('has a wrong signature');
    this.#published!.verified.set(digest, claims);
    return claims;
  }

  close(): void {
    clearInterval(this.#timer);
    this.#closed.abort();
  }

  async #check(token: string): Promise<'valid' | 'unknown key' | 'wrong signature'> {
    const { errors, jwtVerify } = await import('jose');
    const options = { algorithms, clockTolerance: clockToleranceSeconds, currentDate: new Date(this.#options.nowMs()) };
    try {
      await jwtVerify(token, this.#published!.keys, options);
      return 'valid';
    } catch (error) {
      if (error instanceof errors.JWKSNoMatchingKey) return 'unknown key';
      if (error instanceof errors.JWSSignatureVerificationFailed) return 'wrong signature';
      if (error instanceof errors.JWTExpired) throw invalidToken('has expired');
      throw invalidToken(`is invalid: ${(error as Error).message}`);
    }
  }

  #unavailable(): GrpcError {
    const reason = this.#failure
      ? `cannot load the keys of the OpenID provider ${this.issuer} (the log has the reason)`
      : `the token names an unknown key, and the provider’s keys are loaded at most every ${reloadPauseMs / 1000} s`;
    return new GrpcError(Status.UNAVAILABLE, `${reason}; try again in a moment`);
  }

  /** Loads the keys for a client, unless that was just done. */
  async #reload(): Promise<void> {
    const nowMs = this.#options.nowMs();
    if (this.#loading || Math.abs(nowMs - this.#reloadedMs) < reloadPauseMs) return this.#loading;
    this.#reloadedMs = nowMs;
    return this.#load();
  }

  #load(): Promise<void> {
    this.#loading ??= this.#fetchKeys().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #fetchKeys(): Promise<void> {
    const { issuer, logger } = this.#options;
    const attempt = ++this.#attempts;
    try {
      const { createLocalJWKSet } = await import('jose');
      const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(providerTimeoutMs)]);
      const metadata = await discover(issuer, signal);
      const keys = createLocalJWKSet(await getJson<JSONWebKeySet>(metadata.jwks_uri!, signal));
      if (!this.#published || this.#failure) logger.info({ issuer }, 'loaded the keys of the OpenID provider');
      this.#published = { metadata, keys, verified: new Cache({ name: 'oidc-tokens', entriesMax: 1000 }), attempt };
      this.#failure = undefined;
    } catch (error) {
      const reason = reasonOf(error);
      if (reason !== this.#failure && !this.#closed.signal.aborted)
        logger.error({ issuer, reason }, 'cannot load the keys of the OpenID provider; known keys stay in use');
      this.#failure = reason;
    }
  }
}

/**
 * A provider signs other JWTs with the same keys and for the same audience: logout tokens, security events, and tokens
 * that are valid only with a proof of possession. https://www.rfc-editor.org/rfc/rfc8725#section-3.12
 */
function checkPurpose(type: unknown, { events, cnf, typ }: Claims): void {
  const subtype = typeof type === 'string' ? /([^/]*)\+jwt$/i.exec(type.slice(-100))?.[1] : undefined;
  if (subtype !== undefined && !/^(?:at|id(?:[_-]?token)?)$/i.test(subtype))
    throw invalidToken(`has the type ${quoted(type)}; send an access token`);
  if (typeof events === 'object' && events !== null && !Array.isArray(events))
    throw invalidToken('is a logout token or another event (the claim "events"); send an access token');
  // Keycloak names the purpose in a claim.
  if (typ === 'Logout' || typ === 'Refresh' || typ === 'Offline')
    throw invalidToken(`has the type "${typ}"; send an access token`);
  if (cnf !== undefined && cnf !== null)
    throw invalidToken(
      'is bound to a key or certificate (the claim "cnf"); turn DPoP or mutual TLS off for its client',
    );
}

/** The parts of a JWT, unchecked. Undefined if the token is none. */
export async function decodeJwt(token: string) {
  const jose = await import('jose');
  try {
    return { header: jose.decodeProtectedHeader(token), claims: jose.decodeJwt(token) as Claims };
  } catch {
    return undefined;
  }
}

async function discover(issuer: string, signal: AbortSignal): Promise<ServerMetadata> {
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const metadata = await getJson<ServerMetadata | null>(url, signal);
  if (metadata?.issuer !== issuer)
    throw new Error(`${url} names the issuer ${quoted(metadata?.issuer)}; oidc.issuer has to be exactly the same`);
  if (!isSecureUrl(metadata.jwks_uri)) throw new Error(`${url} names no jwks_uri with https://`);
  return metadata;
}

async function getJson<T>(url: string, signal: AbortSignal): Promise<T> {
  // A redirect could lead to a URL without TLS.
  const response = await fetch(url, { signal, redirect: 'manual', headers: { accept: 'application/json' } });
  const body = await response.text();
  if (!response.ok) throw new Error(`${url} responded with the status ${response.status}`);
  try {
    return JSON.parse(body);
  } catch {
    throw new Error(`${url} responded with something other than JSON`);
  }
}
