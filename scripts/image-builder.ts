// Builds the container images of deploy/Dockerfile with whichever program this machine has.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import manifest from '../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '..');

/** The programs that can build images, and their arguments. The first one that works is used. */
const builders = {
  docker: ['build'],
  buildah: ['build', '--layers'],
  podman: ['build'],
} as const;
type Builder = keyof typeof builders;

/** The values of `--builder`. */
export const builderNames = Object.keys(builders) as Builder[];

/** Prints a message and ends the process with exit code 1. */
export function fail(message: string): never {
  console.error(message);
  process.exit(1);
}

/** Runs a program, and ends the process if it fails. With `pipe`, its output is returned instead of printed. */
export function run([program, ...args]: readonly string[], output: 'inherit' | 'pipe' = 'inherit'): string {
  const { status, error, stdout } = spawnSync(program!, args, { cwd: root, stdio: ['ignore', output, 'inherit'] });
  if (error) fail(`${program} can't be started (${error.message}). Install it, or add it to the PATH.`);
  if (status !== 0) fail(`${program} ${args[0] ?? ''} failed.`);
  return String(stdout ?? '').trim();
}

/** Docker's client needs the engine, which may be missing. */
const works = (name: Builder): boolean => spawnSync(name, ['info'], { stdio: 'ignore', timeout: 20_000 }).status === 0;

/** The builder that `--builder` names, or else the first that works. */
export function chooseBuilder(wanted: string | undefined): Builder {
  if (wanted !== undefined && !builderNames.includes(wanted as Builder))
    fail(`--builder is ${builderNames.join(', ')}, not "${wanted}".`);
  const found = wanted === undefined ? builderNames.find(works) : (wanted as Builder);
  return found ?? fail(`None of ${builderNames.join(', ')} works here. Install one of them.`);
}

/** The builder's arguments for platforms that are separated by commas. */
export function platformArguments(builder: Builder, platforms: string | undefined): string[] {
  if (platforms === undefined) return [];
  const unknown = platforms.split(',').find((platform) => !['linux/amd64', 'linux/arm64'].includes(platform));
  if (unknown !== undefined) fail(`Images can be built for linux/amd64 and linux/arm64, not for "${unknown}".`);
  if (platforms.includes(',') && builder !== 'docker')
    fail(`Only docker builds for both platforms at once. With ${builder}, build each with a --tag of its own.`);
  return ['--platform', platforms];
}

/** Builds one target of the Dockerfile. `args` are passed to the builder. */
export function buildImage(builder: Builder, image: { target: string; name: string }, args: readonly string[]): void {
  console.log(`${image.name} …`);
  const labels = ['--label', `org.opencontainers.image.version=${manifest.version}`];
  const what = ['--file', 'deploy/Dockerfile', '--target', image.target, '--tag', image.name, ...labels];
  run([builder, ...builders[builder], ...what, ...args, '.']);
}
