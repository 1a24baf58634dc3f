// Runs in the Linux namespaces that machine/start.sh creates: `inside.ts OPTIONS`, with `InsideOptions` as JSON.
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { modes } from './acceptance/modes.ts';
import { step } from './acceptance/report.ts';
import { type SkaffoldPrograms, trySkaffold } from './acceptance/skaffold.ts';
import { type TryOptions, tryMode } from './acceptance/try-mode.ts';
import { trySmallVolume } from './collect/small-volume.ts';
import { tryCollect } from './collect/try-collect.ts';
import { images } from './images/images.ts';
import { kubectl, startKubernetes } from './kubernetes/cluster.ts';
import { networkPlugins } from './programs.ts';
import { trySwitch } from './switch/try-switch.ts';

export interface InsideOptions extends TryOptions {
  readonly dir: string;
  readonly logDir: string;
  readonly imageArchive: string;
  /** The folder that defines the kinds of the Gateway API. */
  readonly gatewayApi: string;
  /** Further arguments of the command that builds images. */
  readonly buildFlags: readonly string[];
  /** The modes of the chart to test. */
  readonly modes: readonly string[];
  /** Whether one of them has an autoscaler. */
  readonly autoscales: boolean;
  /** Files of further dashboards, for the mode `collect`. */
  readonly dashboards: readonly string[];
  /** For the mode `switch`: the directory that defines the kinds of the Prometheus operator. */
  readonly operatorDefinitions: string | undefined;
  /** For the mode `skaffold`. */
  readonly skaffold: SkaffoldPrograms | undefined;
  /** Opens a shell instead of testing the chart. */
  readonly shell: boolean;
}

const options = JSON.parse(process.argv[2]!) as InsideOptions;
const { logDir } = options;

async function saveLogs(): Promise<void> {
  await writeFile(
    join(logDir, 'events.txt'),
    await kubectl('get', 'events', '--all-namespaces', '--sort-by=.lastTimestamp'),
  );
  const pods = await kubectl('get', 'pods', '--all-namespaces', '--output', 'wide');
  await writeFile(join(logDir, 'pods.txt'), await kubectl('describe', 'pods', '--all-namespaces'));
  console.error(`\n${pods}`);
  for (const line of pods.trim().split('\n').slice(1)) {
    const [namespace, name] = line.split(/\s+/) as [string, string];
    for (const previous of ['false', 'true']) {
      const flags = ['--namespace', namespace, name, '--all-containers', `--previous=${previous}`];
      const log = await kubectl('logs', ...flags).catch(() => '');
      if (log) await writeFile(join(logDir, `${namespace}-${name}${previous === 'true' ? '-previous' : ''}.log`), log);
    }
  }
}

try {
  await step('Kubernetes starts', () =>
    startKubernetes({
      ...options,
      networkPlugins: networkPlugins()!,
      pauseImage: images.pause,
      onEnd(error) {
        console.error(error.message);
        process.exit(1);
      },
    }),
  );
  if (options.shell) {
    console.log('kubectl and helm use the cluster. Its images are signaldb/…:test. The cluster ends with this shell.');
    spawnSync(process.env.SHELL ?? 'bash', { stdio: 'inherit' });
    process.exit(0);
  }
  for (const mode of options.modes) {
    if (mode === 'collect') await tryCollect(options.dashboards);
    else if (mode === 'switch') await trySwitch(options.dir, options.operatorDefinitions!);
    else if (mode === 'small-volume') await trySmallVolume(options.dir, options.buildFlags);
    else if (mode === 'skaffold') await trySkaffold(options.skaffold!, options.dir);
    else await tryMode(mode, modes[mode]!, options);
  }
  process.exit(0);
} catch (error) {
  console.error((error as Error).message);
  await saveLogs().catch((failure) => console.error(`The pods' logs can't be read: ${failure.message}`));
  process.exit(1);
}
