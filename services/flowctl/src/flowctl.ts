import { StartupError } from '@signaldb/runtime';
import { keepMetadataCopies } from './catalog/metadata-copies.ts';
import { openEmbeddedMachine } from './journal/embedded-machine.ts';
import { finishRestore } from './journal/replace-state.ts';
import { isOfNode } from './journal/state-files.ts';
import { flowctlMetrics } from './metrics.ts';
import { type Flowctl, type ServeOptions, serveControlPlane } from './serve.ts';

export type { Flowctl } from './serve.ts';

export interface FlowctlDeps extends Omit<ServeOptions, 'machine'> {
  /** The folder that only flowctl uses. */
  readonly dataDir: string;
}

/** Starts the control plane on one node. @throws StartupError */
export async function createFlowctl(deps: FlowctlDeps): Promise<Flowctl> {
  const { config, dataDir, logger, metrics, restoreCommand = 'signaldb restore', fail = () => {} } = deps;
  if (config.nodes !== undefined)
    throw new StartupError(
      'CONFIG_INVALID',
      'flowctl.nodes is for control planes that run as services of their own, and this process has one for itself. Remove the setting, or start the services separately.',
    );
  await finishRestore(dataDir);
  if (isOfNode(dataDir))
    throw new StartupError(
      'FOLDER_INVALID',
      `${dataDir} belongs to one of several nodes of a control plane. Set flowctl.nodes as before. To go on with one node, run: ${restoreCommand} --apply`,
    );
  const machine = await openEmbeddedMachine({
    dir: dataDir,
    logger: logger.child({ component: 'flowctl' }),
    restoreCommand,
    snapshotEveryCommands: config.snapshotEveryCommands,
    confirmedDate: config.confirmedDate,
    onFatal: fail,
  });
  flowctlMetrics(metrics, machine);
  const copies = await keepMetadataCopies(deps, machine);
  try {
    const flowctl = await serveControlPlane({ ...deps, machine, catalogStore: copies.store });
    return { ...flowctl, close: () => flowctl.close().finally(copies.close) };
  } catch (error) {
    copies.close();
    throw error;
  }
}
