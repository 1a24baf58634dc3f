import { createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';
import { GrpcError, Status } from '@signaldb/grpc';

/**
 * How far the clocks of two services may differ. Messages that one service signs for another stay valid this long, so
 * that a wrong clock doesn't keep a service from answering. A shorter time would not be safer: whoever can read such a
 * message on the network can also read the next one. TLS prevents that.
 */
export const clockOffsetMsMax = 24 * 3_600_000;
/** A signed header is reused for this long. */
const renewMs = 60_000;
const proofPrefix = 'cluster.';

export interface ClusterKeyOptions {
  /** The clock until `useClock`. Default: this machine's. */
  readonly nowMs?: () => number;
}

/**
 * The secret that all services of a cluster share, and nobody else. It comes from the configuration. Without
 * authentication, the control plane may also send it in its answer to a registration. Each purpose uses its own derived
 * key, so that a signature for one purpose is invalid for another.
 */
export class ClusterKey {
  /** Whether the operator configured the key. Otherwise the control plane creates it. */
  readonly configured: boolean;
  #nowMs: () => number;
  readonly #machineMs: () => number;
  readonly #derived = new Map<string, Buffer>();
  #secret: Uint8Array | undefined;
  #proof: { readonly text: string; readonly renewAtMs: number } | undefined;

  constructor(configured?: string, { nowMs = Date.now }: ClusterKeyOptions = {}) {
    this.configured = configured !== undefined;
    this.#secret = configured === undefined ? undefined : Buffer.from(configured);
    this.#nowMs = nowMs;
    this.#machineMs = nowMs;
  }

  /**
   * The time by which everything expires that is signed with the key, in milliseconds since 1970. It is the cluster's as soon as that is
   * known, because one service signs what another one checks, and their clocks may differ.
   */
  readonly now = (): number => this.#nowMs();

  useClock(nowMs: () => number): void {
    this.#nowMs = nowMs;
  }

  get known(): boolean {
    return this.#secret !== undefined;
  }

  /** Takes over the key from the control plane. Does nothing if a key is configured. */
  learn(secret: Uint8Array): void {
    if (this.configured || (this.#secret && Buffer.compare(this.#secret, secret) === 0)) return;
    this.#secret = secret;
    this.#derived.clear();
    this.#proof = undefined;
  }

  /** The key itself, for the control plane to send to services that register. Undefined until it is known. */
  get secret(): Uint8Array | undefined {
    return this.#secret;
  }

  /** Derives a key of 32 bytes for one purpose. @throws GrpcError UNAVAILABLE until the cluster's key is known */
  derive(purpose: string): Buffer {
    const secret = this.#secret;
    if (!secret)
      throw new GrpcError(
        Status.UNAVAILABLE,
        'this service has not reached the control plane yet; try again in a moment',
      );
    let key = this.#derived.get(purpose);
    if (!key) {
      key = Buffer.from(hkdfSync('sha256', secret, '', `signaldb ${purpose}`, 32));
      this.#derived.set(purpose, key);
    }
    return key;
  }

  /**
   * The `authorization` header of calls between services, which shows that the caller has the key. Undefined until the
   * key is known.
   */
  authorization(): string | undefined {
    if (!this.#secret) return undefined;
    // After a long suspend, the cluster's time is outdated here until a call with this header has succeeded.
    const now = Math.max(this.now(), this.#machineMs());
    if (!this.#proof || now >= this.#proof.renewAtMs) {
      const until = String(now + clockOffsetMsMax);
      const text = `Bearer ${proofPrefix}${until}.${this.#sign(until).toString('base64url')}`;
      this.#proof = { text, renewAtMs: now + renewMs };
    }
    return this.#proof.text;
  }

  /** Whether a bearer token was signed with the cluster's key and is still valid. */
  proves(token: string): boolean {
    if (!this.#secret || !token.startsWith(proofPrefix)) return false;
    const [until = '', signature = '', ...more] = token.slice(proofPrefix.length).split('.');
    if (more.length > 0 || !/^\d{1,15}$/.test(until)) return false;
    const given = Buffer.from(signature, 'base64url');
    const expected = this.#sign(until);
    // A service that has just started doesn't know the cluster's time yet, which may be ahead of all clocks.
    const nowMs = Math.min(this.now(), this.#machineMs());
    return given.length === expected.length && timingSafeEqual(given, expected) && nowMs < Number(until);
  }

  #sign(until: string): Buffer {
    return createHmac('sha256', this.derive('calls between services')).update(until).digest();
  }
}
