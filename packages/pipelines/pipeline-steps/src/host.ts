import type { ControlPlane } from '@signaldb/cluster';
import type { FileMemory } from './files/file-memory.ts';

/** What these steps need from the runner. */
export interface StepHost {
  readonly controlPlane: Pick<ControlPlane, 'register' | 'heartbeat' | 'unregister'>;
  readonly fileMemory: FileMemory;
}
