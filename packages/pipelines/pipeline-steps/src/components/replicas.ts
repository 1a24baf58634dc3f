import { Status } from '@signaldb/grpc';
import { PermanentError, type StepContext, type StepSpec } from '@signaldb/pipeline';
import type { Delivery, DeliveryAck } from '@signaldb/proto/flowctl/component';
import { WakeUp } from '@signaldb/runtime';
import { backoffMs, orAfter, pause } from '@signaldb/runtime/async';
import { ClientError } from 'nice-grpc';
import type { Instance, Launched } from '../launch/launched.ts';
import { connect, hasCode } from './connect.ts';
import type { Link } from './link.ts';

const tickMs = 50;
/** The pause before the next look at an instance that isn't healthy. One that has just started may be ready any moment. */
const retryMs = (waitedMs: number): number => Math.min(2 * tickMs, 10 + waitedMs / 20);
const probeIntervalMs = 2000;
const probeTimeoutMs = 5000;
/** An instance that was healthy, and then isn't for this time, is killed. */
const unhealthyMsMax = 30_000;
const deliveryTimeoutMs = 300_000;
/** After these, the pipeline starts again, so that its status shows the reason. */
const attemptsMax = 10;

interface Peer {
  readonly seenMs: number;
  link: Link | undefined;
  isHealthy: boolean;
  isProbing: boolean;
  nextProbeMs: number;
  killAtMs: number;
}

/** The instances of a component: connects to them, checks their health, and delivers to the healthy ones in turn. */
export class Replicas {
  readonly #step: StepSpec;
  readonly #context: StepContext;
  readonly #launched: Launched;
  readonly #token: string | undefined;
  readonly #peers = new Map<Instance, Peer>();
  readonly #becameHealthy = new WakeUp();
  readonly #stop = new AbortController();
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  #turn = 0;
  #problem: string | undefined;
  #hasStarted = false;

  constructor(step: StepSpec, context: StepContext, launched: Launched, token: string | undefined) {
    this.#step = step;
    this.#context = context;
    this.#launched = launched;
    this.#token = token;
  }

  /** A healthy instance, if there is one now. A source always gets the first, which may have a stream open. */
  pick(): Link | undefined {
    const healthy = [...this.#peers.values()].filter(({ isHealthy }) => isHealthy);
    return healthy[this.#step.role === 'source' ? 0 : this.#turn++ % healthy.length]?.link;
  }

  /** Waits for a healthy instance. */
  async healthy(): Promise<Link> {
    const signal = AbortSignal.any([this.#context.signal, this.#stop.signal]);
    for (const startMs = performance.now(); performance.now() < startMs + this.#launched.startMsMax;) {
      signal.throwIfAborted();
      const link = this.pick();
      this.#hasStarted ||= link !== undefined;
      if (link) return link;
      this.#tick();
      await orAfter(this.#becameHealthy.next, retryMs(performance.now() - startMs) / 2);
    }
    const reason = [this.#launched.problem(), this.#problem].filter(Boolean).join('; ');
    throw new Error(`the component wasn't healthy for ${this.#launched.startMsMax / 1000} s: ${reason}`);
  }

  /**
   * Delivers until an instance acknowledges. `prepare` may refuse the instance's schemas. Only the first attempt has a
   * route, so that an error is always that of this step.
   * @throws ClientError INVALID_ARGUMENT if the component rejects the events, PermanentError if it refuses their schema
   */
  async deliver(prepare: (link: Link) => Delivery): Promise<DeliveryAck> {
    for (let attempt = 1; ; attempt++) {
      const link = await this.healthy();
      const delivery = { ...prepare(link), ...(attempt > 1 && { route: [] }) };
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(), deliveryTimeoutMs);
      try {
        return await link.deliver(delivery, AbortSignal.any([this.#context.signal, late.signal]));
      } catch (error) {
        this.#context.signal.throwIfAborted();
        if (delivery.route.length > 0) {
          this.#context.logger.warn(
            { reason: reasonOf(error) },
            'a direct delivery failed; repeating it through the runner',
          );
          continue;
        }
        if (hasCode(error, Status.FAILED_PRECONDITION)) throw new PermanentError(error.details);
        if (hasCode(error, Status.INVALID_ARGUMENT)) throw error;
        const reason = late.signal.aborted ? 'no acknowledgement within 5 minutes' : reasonOf(error);
        if (attempt >= attemptsMax) throw new Error(`the component failed ${attempt} times: ${reason}`);
        this.#context.logger.warn({ attempt, reason }, 'a delivery failed; repeating it');
        this.#reconnect(link);
        await pause(backoffMs(attempt - 1, {}), this.#context.signal);
      } finally {
        clearTimeout(timer);
      }
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#stop.abort();
    const links = [...this.#peers.values()].flatMap(({ link }) => link ?? []);
    const lost = (error: unknown) =>
      this.#context.logger.warn({ reason: reasonOf(error) }, 'a component may not have got its last events');
    await Promise.all(links.map((link) => link.finish?.().catch(lost)));
    for (const link of links) link.close();
    await this.#launched.close();
  }

  /** A failed instance is probed before it gets more. The streams of the SDK can't continue after a failure. */
  #reconnect(link: Link): void {
    for (const peer of this.#peers.values()) {
      if (peer.link !== link) continue;
      Object.assign(peer, { isHealthy: false, nextProbeMs: 0, link: link.isSdk ? undefined : link });
      if (link.isSdk) link.close();
    }
  }

  #tick(): void {
    try {
      const instances = this.#launched.instances();
      for (const [instance, { link }] of this.#peers)
        if (!instances.includes(instance) && this.#peers.delete(instance)) link?.close();
      for (const instance of instances) {
        const killAtMs = performance.now() + this.#launched.startMsMax;
        const peer = this.#peers.get(instance) ?? {
          seenMs: performance.now(),
          link: undefined,
          isHealthy: false,
          isProbing: false,
          nextProbeMs: 0,
          killAtMs,
        };
        this.#peers.set(instance, peer);
        if (!peer.isProbing && performance.now() >= peer.nextProbeMs) void this.#probe(instance, peer);
      }
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  async #probe(instance: Instance, peer: Peer): Promise<void> {
    const { address, healthUrl } = instance;
    const signal = AbortSignal.timeout(probeTimeoutMs);
    const fields = { address };
    peer.isProbing = true;
    try {
      if (peer.link) await peer.link.probe(signal);
      else {
        peer.link = await connect(this.#step, { address, token: this.#token, signal });
        if (this.#stop.signal.aborted || !this.#peers.has(instance)) peer.link.close();
        if (peer.link.isSdk)
          this.#context.logger.warn(fields, "a component of flowctl's Go SDK: delivery is best effort");
      }
      if (healthUrl) await checkHealth(healthUrl, signal);
      peer.isHealthy = peer.link !== undefined;
      peer.killAtMs = performance.now() + unhealthyMsMax;
    } catch (error) {
      if (error instanceof PermanentError) this.#fail(error);
      this.#problem = `${address}: ${signal.aborted ? 'no response' : reasonOf(error)}`;
      if (peer.isHealthy) this.#context.logger.warn({ ...fields, reason: this.#problem }, 'a component is unhealthy');
      peer.isHealthy = false;
      if (performance.now() >= peer.killAtMs && this.#peers.has(instance)) instance.kill?.();
    }
    peer.isProbing = false;
    peer.nextProbeMs =
      performance.now() + (peer.isHealthy ? probeIntervalMs : retryMs(performance.now() - peer.seenMs));
    if (peer.isHealthy) this.#becameHealthy.wake();
  }

  #fail(error: Error): void {
    if (this.#stop.signal.aborted) return;
    this.#stop.abort(error);
    // Until then, opening the step throws it.
    if (this.#hasStarted) this.#context.fail(error);
  }
}

const reasonOf = (error: unknown): string => (error instanceof ClientError ? error.details : (error as Error).message);

async function checkHealth(url: string, signal: AbortSignal): Promise<void> {
  const response = await fetch(url, { signal, redirect: 'manual' });
  await response.body?.cancel();
  if (!response.ok) throw new Error(`the health check answered ${response.status}`);
}
