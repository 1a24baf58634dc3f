// The console's scripts and styles. A compiled program has them in the folder `console` beside it. A checkout builds
// them when the first one is asked for.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

export interface ConsoleFile {
  readonly mediaType: string;
  readonly etag: string;
  readonly gzipped: Buffer;
}

const mediaTypes: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

let loading: Promise<Map<string, ConsoleFile>> | undefined;

/** Finds a file by its name. All files stay in memory, compressed. */
export async function consoleFile(name: string): Promise<ConsoleFile | undefined> {
  loading ??= load().catch((error) => {
    loading = undefined;
    throw error;
  });
  return (await loading).get(name);
}

async function load(): Promise<Map<string, ConsoleFile>> {
  const files = new Map<string, ConsoleFile>();
  for (const [name, bytes] of await readOrBuild())
    files.set(name, {
      mediaType: mediaTypes[extname(name)] ?? 'text/plain; charset=utf-8',
      etag: `W/"${createHash('sha256').update(bytes).digest('base64url').slice(0, 22)}"`,
      gzipped: await promisify(gzip)(bytes),
    });
  return files;
}

async function readOrBuild(): Promise<Iterable<readonly [string, Uint8Array]>> {
  const folder = join(import.meta.dirname, 'console');
  if (!existsSync(folder)) return (await import('./web-build/build.ts')).buildConsole();
  const names = await readdir(folder);
  return Promise.all(names.map(async (name) => [name, await readFile(join(folder, name))] as const));
}
