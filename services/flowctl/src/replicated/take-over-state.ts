import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { RaftServer } from '@signaldb/raft';
import type { Logger } from '@signaldb/runtime';
import { openEmbeddedMachine } from '../journal/embedded-machine.ts';
import { hasOwnState, isStateFile } from '../journal/state-files.ts';
import type { Outcome } from '../state/command.ts';
import type { ReplicatedState } from './replicated-state.ts';

export interface TakeOverOptions {
  /** The folder with the state of a control plane that ran on one node. */
  readonly dir: string;
  readonly server: RaftServer<Outcome>;
  readonly state: ReplicatedState;
  readonly logger: Logger;
  readonly restoreCommand: string;
  /** The setting `flowctl.confirmedDate`. */
  readonly confirmedDate?: string | undefined;
}

const formerFolder = 'before-replication';
/** The state is one command. Later, it is a snapshot, which has the same limit. */
const stateBytesMax = 2 ** 30;

/**
 * Replicates the state of a control plane that ran on one node, and moves its files to a separate folder. Can be
 * repeated after an interruption.
 */
export async function takeOverState(options: TakeOverOptions): Promise<void> {
  const { dir, server, state, logger, restoreCommand, confirmedDate } = options;
  if (!hasOwnState(dir)) return;
  await server.read();
  if (state.isEmpty) {
    const former = await openEmbeddedMachine({
      dir,
      logger,
      restoreCommand,
      confirmedDate,
      snapshotEveryCommands: Number.POSITIVE_INFINITY,
      onFatal: () => {},
    });
    try {
      await server.propose(state.takeOverEntry(former.state), stateBytesMax);
    } finally {
      await former.close();
    }
    logger.info('the state of the control plane is replicated from now on');
  }
  const names = (await readdir(dir)).filter(isStateFile);
  const kept = await folderFor(names, dir);
  for (const name of names) await rename(join(dir, name), join(kept, name));
}

/**
 * Returns a folder that has none of these files. The first one has them if the control plane went back to one node
 * later, or if its state was restored.
 */
async function folderFor(names: readonly string[], dir: string): Promise<string> {
  for (let number = 1; ; number++) {
    const folder = join(dir, number === 1 ? formerFolder : `${formerFolder}-${number}`);
    await mkdir(folder, { recursive: true });
    const present = await readdir(folder);
    if (!names.some((name) => present.includes(name))) return folder;
  }
}
