import { setTimeout as pause } from 'node:timers/promises';
import { orAfter } from '@signaldb/runtime/async';
import type { Logger } from './logging/logger.ts';

/** Closes resources in the opposite order of their opening. */
export interface Shutdown {
  /**
   * Adds a resource. The last one added is closed first. Returns the resource, so that the call can wrap its creation.
   */
  add<T extends { close(): unknown }>(name: string, resource: T): T;
  /**
   * Adds a wait before the resources that were added earlier are closed. Used by services that answer requests until
   * load balancers send them elsewhere.
   */
  addDelay(delayMs: number): void;
  /**
   * Closes all resources once; further calls wait for the first one. If a resource fails or takes too long, this is
   * logged and the others are still closed.
   */
  run(): Promise<void>;
}

export interface ShutdownOptions {
  readonly logger: Logger;
  /** The limit for all resources together. Resources that aren't closed by then are abandoned. */
  readonly timeoutMs?: number;
}

export function createShutdown({ logger, timeoutMs = 9000 }: ShutdownOptions): Shutdown {
  const steps: { name: string; close: () => unknown }[] = [];
  let running: Promise<void> | undefined;

  async function runAll(): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    for (let step = steps.pop(); step; step = steps.pop()) {
      const startedAt = performance.now();
      try {
        const closed = await orAfter(
          Promise.resolve(step.close()).then(() => true),
          deadline - startedAt,
          false,
        );
        if (closed) logger.debug({ step: step.name, durationMs: Math.round(performance.now() - startedAt) }, 'closed');
        else logger.error({ step: step.name, timeoutMs }, 'did not close in time');
      } catch (error) {
        logger.error({ err: error, step: step.name }, 'closing failed');
      }
    }
  }

  return {
    add(name, resource) {
      steps.push({ name, close: () => resource.close() });
      return resource;
    },
    addDelay: (delayMs) => steps.push({ name: 'delay', close: () => pause(delayMs) }),
    run: () => (running ??= runAll()),
  };
}
