import type { ControlPlane } from '@signaldb/cluster';

/** What these steps need from the runner. */
export interface StepHost {
  readonly controlPlane: Pick<ControlPlane, 'register' | 'heartbeat' | 'unregister'>;
  /** The memory that a step may use to read or write a file. */
  readonly fileBytesMax: number;
}
