import { openConfiguredStore } from '@signaldb/object-store';
import { openDataFolder, programCall, z } from '@signaldb/runtime';
import { disposable } from '@signaldb/runtime/async';
import type { FlowctlConfig } from '../config.ts';
import { hasOwnState, isOfNode, restoredFileIn } from '../journal/state-files.ts';
import { restoreState } from './restore-state.ts';
import type { BackupCommandOptions } from './run-backup.ts';
import { salvageState } from './salvage-state.ts';

/** The command's setting, in addition to those of the program. */
export const restoreSettings = {
  apply: z.boolean().default(false).describe('Write the new state instead of only printing it'),
  ifEmpty: z
    .boolean()
    .default(false)
    .describe(
      'Do nothing where the directory has a state, readable or not. Without flowctl.nodes, that of one of several nodes does not count',
    ),
};

export interface RestoreCommandOptions extends Omit<BackupCommandOptions, 'flowctl'> {
  readonly apply: boolean;
  readonly ifEmpty: boolean;
  readonly flowctl: Pick<FlowctlConfig, 'nodes'>;
}

/** The command `restore`. It locks the data folder, so no control plane can run on it at the same time. */
export async function runRestore(options: RestoreCommandOptions): Promise<void> {
  await using folder = disposable(openDataFolder({ dir: options.dataDir, formatVersion: 1 }));
  await using store = disposable(
    openConfiguredStore({ config: options.store, defaultDir: options.defaultStoreDir }).store,
  );
  const dir = folder.path(options.stateFolder ?? '');
  if (options.ifEmpty && (await hasState(dir, options.flowctl.nodes)))
    return void process.stdout.write(`${dir} has a state, so nothing was restored.\n`);
  await restoreState({
    dir,
    store,
    apply: options.apply,
    print: (line) => process.stdout.write(`${line}\n`),
    now: Date.now,
  });
}

/** Whether the folder has a state that a control plane with these nodes uses, readable or not. */
async function hasState(dir: string, nodes: string | undefined): Promise<boolean> {
  // A control plane on one node can't start with the state of one of several nodes.
  if (isOfNode(dir)) return nodes !== undefined || hasOwnState(dir);
  if (!hasOwnState(dir)) return false;
  if (restoredFileIn(dir)) return true;
  // If the state was lost, a start fails, but leaves an empty journal.
  const { state, problems } = await salvageState(dir);
  return problems.length > 0 || state.clusterId !== '' || state.namespaces.size > 0;
}

/**
 * The command that an error message recommends. It leaves out secrets, which come from the environment or the
 * configuration file as for the program itself.
 */
export function restoreCommandLine(program: string, dataDir: string, storeUrl: string | undefined): string {
  const store = storeUrl === undefined ? [] : ['--store-url', quoted(storeUrl)];
  return [programCall(program), 'restore', '--data-dir', quoted(dataDir), ...store].join(' ');
}

const quoted = (text: string) => (/^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`);
