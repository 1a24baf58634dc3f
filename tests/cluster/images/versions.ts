import { execFile } from 'node:child_process';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import manifest from '../../../package.json' with { type: 'json' };

const execute = promisify(execFile);
const root = join(import.meta.dirname, '..', '..', '..');

/** A version of SignalDB that can be installed in the cluster. */
export interface Version {
  /** The folder with its sources. */
  readonly sources: string;
  /** Of its images, which are named signaldb/<service>. */
  readonly tag: string;
  /** What its services register. */
  readonly number: string;
  /** Whether its code is that of an earlier Git revision. */
  readonly isOlder?: boolean;
}

export const thisVersion: Version = { sources: root, tag: 'test', number: manifest.version };

const [major, minor] = manifest.version.split('.').map(Number);

/** The same sources, but the services say that they are the next minor version. */
export const nextVersion: Version = { sources: root, tag: 'test-next', number: `${major}.${minor! + 1}.0` };

/** Extracts the sources of a Git revision into a folder, which is emptied first. */
export async function olderVersion(revision: string, sources: string): Promise<Version> {
  await rm(sources, { recursive: true, force: true });
  await mkdir(sources, { recursive: true });
  const archive = join(sources, 'sources.tar');
  await execute('git', ['-C', root, 'archive', '--output', archive, revision]);
  await execute('tar', ['-xf', archive, '-C', sources]);
  await rm(archive);
  const { version } = JSON.parse(await readFile(join(sources, 'package.json'), 'utf8')) as { version: string };
  return { sources, tag: 'test-older', number: version, isOlder: true };
}
