import type { ObjectStore } from '@signaldb/object-store';
import type { Logger } from '@signaldb/runtime';
import { orAfter } from '@signaldb/runtime/async';
import type { Machine } from '../state/machine.ts';
import { writeBackup } from './backup-store.ts';

export interface KeepBackupsOptions {
  readonly machine: Pick<Machine, 'state'>;
  readonly store: ObjectStore;
  readonly logger: Logger;
  readonly backupIntervalMs: number;
  readonly backupsKept: number;
  /** Milliseconds since 1970. */
  readonly now: () => number;
}

/** How long a control plane that closes tries to write the last backup. */
const closeMsMax = 1500;

/** Backs up the state at regular intervals if it has changed, and once more at the end. */
export function keepBackups(options: KeepBackupsOptions): { close(): Promise<void> } {
  const { machine, store, logger, backupIntervalMs, backupsKept, now } = options;
  let saved = machine.state;
  let writing: Promise<void> | undefined;

  async function write(): Promise<void> {
    const { state } = machine;
    if (state === saved) return;
    try {
      const key = await writeBackup(store, state, { nowMs: now(), backupsKept });
      saved = state;
      logger.debug({ key }, 'backed up the state of the control plane');
    } catch (error) {
      logger.warn({ err: error }, 'the state of the control plane was not backed up, trying again later');
    }
  }
  const start = () => {
    writing ??= write().finally(() => {
      writing = undefined;
    });
    return writing;
  };
  const timer = setInterval(start, backupIntervalMs).unref();

  return {
    async close() {
      clearInterval(timer);
      const last = (writing ?? Promise.resolve()).then(start);
      await orAfter(last, closeMsMax);
    },
  };
}
