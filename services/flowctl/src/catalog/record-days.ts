import type { Logger } from '@signaldb/runtime';
import type { DurableMachine } from '../state/machine.ts';

export interface RecordDaysOptions {
  readonly machine: Pick<DurableMachine, 'recordTime'>;
  readonly logger: Logger;
  /** Default: a day. */
  readonly intervalMs?: number;
}

/**
 * Records the time at regular intervals. Otherwise, a control plane whose state doesn't change for years would later take its
 * machine's clock for wrong (`checkClock`).
 */
export function recordDays({ machine, logger, intervalMs = 86_400_000 }: RecordDaysOptions): { close(): void } {
  const timer = setInterval(
    () => machine.recordTime().catch((err) => logger.warn({ err }, 'could not record the time, trying again tomorrow')),
    intervalMs,
  ).unref();
  return { close: () => clearInterval(timer) };
}
