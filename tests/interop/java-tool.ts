import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { fillOnce, install } from './install.ts';

const execute = promisify(execFile);

/** A short run takes less time without the optimizing compiler and the concurrent garbage collector. */
export const quickJavaFlags: readonly string[] = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

/**
 * A jar from Maven's central repository (`group:artifact:version`, or with `:jar:classifier`), or a file of
 * another type (`:tar.gz`). It is downloaded once into the cache folder.
 */
export async function mavenJar(cacheDir: string, artifact: string, log: (line: string) => void): Promise<string> {
  const [, name, version, type = 'jar', classifier] = artifact.split(':');
  const jar = join(cacheDir, 'jars', `${[name, version, ...(classifier ? [classifier] : [])].join('-')}.${type}`);
  if (existsSync(jar)) return jar;
  log(`fetching ${basename(jar)} (once)`);
  const draft = `${jar}.${process.pid}`;
  await mkdir(draft, { recursive: true });
  try {
    await install('mvn', ['-q', '-B', 'dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${draft}`]);
    await rename(join(draft, basename(jar)), jar);
  } finally {
    await rm(draft, { recursive: true });
  }
  return jar;
}

/** The class path with all jars that a folder's `pom.xml` needs. They are downloaded once into the cache folder. */
export async function mavenClassPath(cacheDir: string, folder: string, log: (line: string) => void): Promise<string> {
  const pom = join(folder, 'pom.xml');
  const hash = createHash('sha256').update(readFileSync(pom)).digest('hex').slice(0, 12);
  const jars = join(cacheDir, 'jars', `${basename(folder)}-${hash}`);
  await fillOnce(jars, async (draft) => {
    log(`fetching the jars of ${pom} (once)`);
    await install('mvn', ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${draft}`]);
  });
  return join(jars, '*');
}

/**
 * Runs a single Java source file with a jar, and returns its output. Throws an error with the program's messages if it
 * fails.
 */
export async function runJava(jar: string, source: string, args: readonly string[]): Promise<string> {
  const options = [...quickJavaFlags, '--add-opens=java.base/java.nio=ALL-UNNAMED', '-cp', jar, source, ...args];
  const { stdout } = await execute('java', options, { timeout: 600_000, maxBuffer: 16 << 20 });
  return stdout;
}
