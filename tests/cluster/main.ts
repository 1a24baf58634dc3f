// Installs the Helm chart in a real Kubernetes cluster on this machine: npm run test:cluster -- --help
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { readArguments } from '../../scripts/arguments.ts';
import { condaProgram } from '../interop/conda-tool.ts';
import { cacheDir as interopDir } from '../interop/iceberg-venv.ts';
import { skaffoldProgram } from '../interop/peers.ts';
import { modeNames, modes, type Trial, trials } from './acceptance/modes.ts';
import { step } from './acceptance/report.ts';
import { operatorDefinitions } from './images/collectors.ts';
import { buildImages, trustOfNpm } from './images/images.ts';
import { keepImagesIn } from './images/storage.ts';
import { olderVersion } from './images/versions.ts';
import type { InsideOptions } from './inside.ts';
import { gatewayApi, prepareMachine } from './programs.ts';

const cacheDir = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'signaldb-cluster');
const usage = `npm run test:cluster -- [flags]

Starts a Kubernetes cluster with two nodes in namespaces of this machine, builds the images, and tries each mode of the Helm
chart: install, helm test, status, network policies; under load, pods deleted, nodes drained, the control plane or the store away, a changed
setting, an upgrade to the next version and back, and scaling; uninstall. Then it removes the cluster. Exit code 1 if anything isn't as it has to be. Programs and images
are kept in ${cacheDir}.

  --mode NAME   only this mode: ${modeNames.join(', ')}; may be repeated
  --try NAME    under load, only this: ${trials.join(', ')}; may be repeated
  --from REV    install the version of this Git revision first, and upgrade it under load
  --dashboard FILE
                in the mode collect, the panels of this dashboard must have data too; may be repeated
  --no-build    use the images of the last run
  --shell       don't try the chart, but open a shell that has kubectl, helm and the images
  --help        this`;

const options = {
  mode: { type: 'string', multiple: true, default: modeNames },
  dashboard: { type: 'string', multiple: true, default: [] as string[] },
  try: { type: 'string', multiple: true, default: [...trials] as string[] },
  from: { type: 'string' },
  'no-build': { type: 'boolean', default: false },
  shell: { type: 'boolean', default: false },
} as const;
const flags = readArguments(usage, (args) => parseArgs({ args, options }).values);
const unknownMode = flags.mode.find((name) => !modeNames.includes(name));
if (unknownMode !== undefined) {
  console.error(`--mode is ${modeNames.join(', ')}, not "${unknownMode}".`);
  process.exit(2);
}
const unknownTrial = flags.try.find((name) => !trials.includes(name as Trial));
if (unknownTrial !== undefined) {
  console.error(`--try is ${trials.join(', ')}, not "${unknownTrial}".`);
  process.exit(2);
}
const collects = flags.mode.includes('collect') || flags.mode.includes('switch');
const autoscales = flags.mode.some((name) => {
  const { values, changes } = modes[name] ?? {};
  return JSON.stringify([values, flags.try.includes('scale') && changes]).includes('autoscaling.enabled');
});
const problem = prepareMachine(cacheDir, autoscales);
if (problem) {
  console.error(problem);
  process.exit(1);
}

const runPrefix = 'run-';
const dir = join(cacheDir, `${runPrefix}${process.pid}`);
const logDir = join(cacheDir, 'logs');

/** The cluster reaches no registry, so this runs before it starts. Skaffold doesn't work with Helm 4. */
const installSkaffold = async () => ({
  skaffold: await skaffoldProgram({ cacheDir: interopDir, log: console.log }),
  helm: await condaProgram(interopDir, 'helm', 'kubernetes-helm=3', console.log),
});

/** Removes what a machine leaves: its folder and its control groups. */
async function removeMachine(machineDir: string): Promise<void> {
  const groups = await readFile(join(machineDir, 'cgroups'), 'utf8').catch(() => '');
  for (const group of groups.split('\n').filter(Boolean)) await removeGroup(group);
  await rm(machineDir, { recursive: true, force: true });
}

/** A group with its children. It can be removed when the last process in it has ended, which takes a moment. */
async function removeGroup(group: string): Promise<void> {
  const children = await readdir(group, { withFileTypes: true }).catch(() => []);
  for (const child of children) if (child.isDirectory()) await removeGroup(join(group, child.name));
  for (let attempt = 0; attempt < 50; attempt++) {
    const error = await rmdir(group).catch((reason: NodeJS.ErrnoException) => reason);
    if (error?.code !== 'EBUSY') return;
    await sleep(100);
  }
}

/** Machines of runs that were killed. */
async function removeOldMachines(): Promise<void> {
  for (const name of await readdir(cacheDir)) {
    if (!name.startsWith(runPrefix)) continue;
    const pid = Number(name.slice(runPrefix.length));
    const isRunning = await readdir(`/proc/${pid}`).then(
      () => true,
      () => false,
    );
    if (!isRunning) await removeMachine(join(cacheDir, name));
  }
}

await mkdir(dir, { recursive: true });
await removeOldMachines();
await rm(logDir, { recursive: true, force: true });
let code = 1;
try {
  const imageArchive = join(cacheDir, 'images.tar');
  const older = flags.from === undefined ? undefined : await olderVersion(flags.from, join(cacheDir, 'older'));
  if (!flags['no-build'])
    await step('npm run images', () =>
      buildImages({ cacheDir, archive: imageArchive, log: console.log, older, collects }),
    );
  // The mode small-volume builds an image from the cached layers.
  await keepImagesIn(cacheDir);
  const options: InsideOptions = {
    dir,
    logDir,
    imageArchive,
    gatewayApi: gatewayApi(cacheDir),
    buildFlags: await trustOfNpm(cacheDir),
    modes: flags.mode,
    autoscales,
    skaffold: flags.mode.includes('skaffold') ? await installSkaffold() : undefined,
    operatorDefinitions: flags.mode.includes('switch') ? await operatorDefinitions() : undefined,
    dashboards: flags.dashboard.map((file) => resolve(file)),
    shell: flags.shell,
    trials: flags.try as Trial[],
    older,
  };
  const inside = [process.execPath, join(import.meta.dirname, 'inside.ts'), JSON.stringify(options)];
  const machine = spawn('bash', [join(import.meta.dirname, 'machine', 'start.sh'), dir, '1', ...inside], {
    stdio: 'inherit',
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => machine.kill('SIGKILL'));
  [code] = (await once(machine, 'exit')) as [number | null] as [number];
} catch (error) {
  console.error((error as Error).message);
} finally {
  await removeMachine(dir);
}
console.log(
  code === 0 ? 'The chart works in a real cluster.' : `FAILED. The logs of Kubernetes and of the pods: ${logDir}`,
);
process.exit(code ?? 1);
