import type { ObjectStore } from '@signaldb/object-store';
import type { Logger } from '@signaldb/runtime';
import type { Machine } from '../state/machine.ts';

/** What it takes to keep the control plane's state and the object store together. */
export interface StoreOptions<M extends Machine = Machine> {
  readonly machine: M;
  readonly store: ObjectStore;
  readonly logger: Logger;
  /** The command that rebuilds the state from the object store, for error messages. */
  readonly restoreCommand: string;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Called if it turns out later that state and store don't belong together, so that the process has to end. */
  readonly fail: (error: unknown) => void;
}
