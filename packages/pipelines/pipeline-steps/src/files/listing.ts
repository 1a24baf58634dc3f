// The files of a source, and what identifies their content.
import { createHash } from 'node:crypto';
import { glob, open, readdir, stat } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { type FileSourceConfig, formatOf } from './file-config.ts';
import { isCompressed, readContent } from './text/file-bytes.ts';

export interface ListedFile {
  /** Relative to the pipeline's directory. */
  readonly name: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** When it was last written, created or moved. */
  readonly changedMs: number;
  /** It stays the same when the file is renamed. */
  readonly inode: string;
}

const { compare: compareNumbered } = new Intl.Collator('en', { numeric: true });
/** `part-9` comes before `part-10`. */
export const compareNames = (a: string, b: string): number => compareNumbered(a, b) || Number(a > b) - Number(a < b);

export const shortHash = (...parts: (string | Buffer)[]): string =>
  parts
    .reduce((hash, part) => hash.update(part), createHash('sha256'))
    .digest('base64url')
    .slice(0, 12);

const listingIntervalMs = 1000;
const hashedBytes = 16_384;

/** Finds files. Empty files count as absent. */
export class Listing {
  readonly #config: Pick<FileSourceConfig, 'path' | 'format'>;
  readonly #baseDir: string;
  #last: { readonly files: readonly ListedFile[]; readonly untilMs: number } | undefined;

  constructor(config: Pick<FileSourceConfig, 'path' | 'format'>, baseDir: string) {
    this.#config = config;
    this.#baseDir = baseDir;
  }

  pathOf(name: string): string {
    return resolve(this.#baseDir, name);
  }

  /** The files that `config.path` means, in the order of their names. A large directory is listed less often. */
  async files(): Promise<readonly ListedFile[]> {
    const startMs = performance.now();
    if (this.#last && startMs < this.#last.untilMs) return this.#last.files;
    const files = await this.#list();
    this.#last = { files, untilMs: startMs + Math.max(listingIntervalMs, 4 * (performance.now() - startMs)) };
    return files;
  }

  async #list(): Promise<ListedFile[]> {
    const path = this.pathOf(this.#config.path);
    const found = await stat(path).catch(unlessAbsent);
    const paths = found?.isDirectory()
      ? (await filesBelow(path)).filter((file) => formatOf(file, this.#config))
      : found
        ? [path]
        : await Readable.from(glob(this.#config.path, { cwd: this.#baseDir })).toArray();
    return this.#describe(paths);
  }

  /** The other files in the directory of a file. */
  async beside(name: string): Promise<ListedFile[]> {
    const directory = dirname(this.pathOf(name));
    const entries = (await readdir(directory).catch(unlessAbsent)) ?? [];
    return (await this.#describe(entries.map((entry) => join(directory, entry)))).filter((file) => file.name !== name);
  }

  async file(name: string): Promise<ListedFile | undefined> {
    const info = await stat(this.pathOf(name)).catch(unlessAbsent);
    if (!info?.isFile() || info.size === 0) return undefined;
    return {
      name: relative(this.#baseDir, this.pathOf(name)),
      bytes: info.size,
      modifiedMs: Math.floor(info.mtimeMs),
      changedMs: info.ctimeMs,
      inode: shortHash(`${info.ino} ${info.birthtimeMs}`),
    };
  }

  /** A hash of the beginning and the end of a file's first bytes. It shows whether the file was appended to or replaced. */
  async hashOf(name: string, bytes: number, { decompress = false } = {}): Promise<string> {
    const path = this.pathOf(name);
    await using file = await open(path);
    const length = Math.min(bytes, hashedBytes);
    const read = async (start: number) =>
      decompress && isCompressed(name)
        ? readContent(path, start, start + length)
        : (await file.read(Buffer.alloc(length), 0, length, start)).buffer;
    return shortHash(await read(0), await read(bytes - length));
  }

  /** A hash of a file's beginning. Undefined if the file is so short that it may have nothing but a header. */
  async startHashOf({ name, bytes }: ListedFile): Promise<string | undefined> {
    return bytes < hashedBytes ? undefined : this.hashOf(name, hashedBytes);
  }

  async #describe(paths: readonly string[]): Promise<ListedFile[]> {
    const files: ListedFile[] = [];
    for (const path of paths) {
      const file = await this.file(path);
      if (file) files.push(file);
    }
    return files.sort((a, b) => compareNames(a.name, b.name));
  }
}

/** Names that mark files which aren't data, or not yet. Excel's lock files begin with `~$`. */
const leftOut = /^[._]|^~\$|\.tmp$|^lost\+found$/;

/** Unlike `glob`, this fails for a directory that it can't read, whose rows would be missing. */
async function filesBelow(directory: string): Promise<string[]> {
  const found: string[][] = [];
  for (const entry of (await readdir(directory, { withFileTypes: true }).catch(unlessAbsent)) ?? []) {
    const path = join(directory, entry.name);
    if (!leftOut.test(entry.name)) found.push(entry.isDirectory() ? await filesBelow(path) : [path]);
  }
  return found.flat();
}

function unlessAbsent(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
}
