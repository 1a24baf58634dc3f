import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { provideBaseImage } from './base-image.ts';
import { buildCollectorImages } from './collectors.ts';
import { type Buildah, keepImagesIn } from './storage.ts';
import { nextVersion, thisVersion, type Version } from './versions.ts';

const execute = promisify(execFile);

/** The images that don't contain SignalDB. */
export const images = {
  pause: 'docker.io/signaldb-test/pause:test',
  minio: 'docker.io/signaldb-test/minio:test',
  seaweedfs: 'docker.io/signaldb-test/seaweedfs:test',
} as const;

export interface BuildOptions {
  readonly cacheDir: string;
  /** The archive that all images are written to. */
  readonly archive: string;
  readonly log: (line: string) => void;
  /** Built too. */
  readonly older?: Version | undefined;
  /** Whether the images of `collect` are built too. */
  readonly collects: boolean;
}

const imagesOf = ({ tag, sources }: Version): string[] =>
  readdirSync(join(sources, 'services')).map((service) => `docker.io/signaldb/${service}:${tag}`);

/** Builds all images that the cluster runs. */
export async function buildImages({ cacheDir, archive, log, older, collects }: BuildOptions): Promise<void> {
  const buildah = await keepImagesIn(cacheDir);
  await provideBaseImage(buildah, log);
  const built = older ? [older, thisVersion] : [thisVersion];
  for (const version of built) await buildSignaldb(version, cacheDir);
  await buildNextVersion(buildah);
  const minio = (await execute('which', ['minio'])).stdout.trim();
  for (const target of ['pause', 'minio', 'seaweedfs'] as const) {
    const file = join(import.meta.dirname, 'Dockerfile');
    await buildah(
      'build',
      '--quiet',
      '--layers',
      '--file',
      file,
      '--target',
      target,
      '--tag',
      images[target],
      dirname(minio),
    );
  }
  const names = [...built, nextVersion].flatMap(imagesOf);
  if (collects) names.push(...(await buildCollectorImages(buildah, cacheDir, log)));
  await writeArchive([...names, ...Object.values(images)], archive);
}

async function buildNextVersion(buildah: Buildah): Promise<void> {
  const file = join(import.meta.dirname, 'next-version.Dockerfile');
  const numbers = ['--build-arg', `OLD=${thisVersion.number}`, '--build-arg', `NEW=${nextVersion.number}`];
  const names = imagesOf(nextVersion);
  for (const [i, image] of imagesOf(thisVersion).entries()) {
    const from = ['--build-arg', `IMAGE=${image}`, ...numbers];
    await buildah('build', '--quiet', '--file', file, ...from, '--tag', names[i]!, import.meta.dirname);
  }
  // buildah keeps the containers of stages without steps mounted.
  await buildah('rm', '--all');
}

/** Runs `npm run images` as a user does. */
async function buildSignaldb({ sources, tag }: Version, cacheDir: string): Promise<void> {
  const build = [
    join(sources, 'scripts', 'images.ts'),
    '--builder',
    'buildah',
    '--registry',
    'docker.io',
    '--tag',
    tag,
  ];
  const child = spawn(process.execPath, [...build, '--', ...(await trustOfNpm(cacheDir))], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => output.push(chunk));
  const [code] = await once(child, 'close');
  if (code === 0) return;
  throw new Error(`npm run images failed:\n${Buffer.concat(output).toString().split('\n').slice(-40).join('\n')}`);
}

/** If npm trusts additional certificates on this machine, it trusts them in the build too. */
export async function trustOfNpm(cacheDir: string): Promise<string[]> {
  const { stdout } = await execute('npm', ['config', 'get', 'cafile']);
  const authorities = [stdout.trim(), process.env.NODE_EXTRA_CA_CERTS].find((file) => file && existsSync(file));
  if (!authorities) return [];
  const settings = join(cacheDir, 'npmrc');
  await writeFile(settings, 'cafile=/etc/ssl/npm-authorities.crt\n');
  return ['-v', `${authorities}:/etc/ssl/npm-authorities.crt:ro`, '-v', `${settings}:/root/.npmrc:ro`];
}

/** Writes one archive, so that images share their layers. */
async function writeArchive(names: readonly string[], archive: string): Promise<void> {
  const layout = `${archive}-layout`;
  const copy = ['copy', '--quiet', '--dest-oci-accept-uncompressed-layers'];
  for (const name of names) await execute('skopeo', [...copy, `containers-storage:${name}`, `oci:${layout}:${name}`]);
  const index = JSON.parse(await readFile(join(layout, 'index.json'), 'utf8'));
  // With this annotation, containerd uses the names unchanged.
  for (const { annotations } of index.manifests)
    annotations['io.containerd.image.name'] = annotations['org.opencontainers.image.ref.name'];
  await writeFile(join(layout, 'index.json'), JSON.stringify(index));
  await execute('tar', ['-cf', archive, '-C', layout, '.']);
  await rm(layout, { recursive: true });
}
