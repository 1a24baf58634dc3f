import { createHash } from 'node:crypto';
import type { Stats } from 'node:fs';
import { glob, open, readdir, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { DuckDbError } from '@signaldb/duckdb';
import { IpcError } from '@signaldb/flight';
import {
  arrowBatchType,
  type Emit,
  PermanentError,
  type Position,
  type ReadRange,
  type Source,
  type StepContext,
  type StepSpec,
} from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import type { FileSourceConfig } from './file-config.ts';
import type { FileEngine } from './file-engine.ts';
import { formatOfName, readFileRows } from './read-file.ts';

/** Files are read in the order of their names, so one place says what has been read of all of them. */
interface Place {
  readonly name: string;
  readonly bytes: number;
  /** Of the first and the last of these bytes. It shows whether a file was appended to or replaced. */
  readonly hash: string;
  readonly rows: number;
  readonly isAtEnd: boolean;
  /** The number of files with earlier names. If it rises, a file has arrived out of order. */
  readonly earlier: number;
}

interface FileEntry {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  readonly isSettled: boolean;
}

const listingIntervalMs = 1000;
/** A watched file that has changed within this time may end in the middle of a line. */
const settleMs = 1000;
const hashedBytes = 16_384;
const roundBytesMax = 32 << 20;
const { compare: compareNumbered } = new Intl.Collator('en', { numeric: true });
/** `part-9` comes before `part-10`. */
const compareNames = (a: string, b: string): number => compareNumbered(a, b) || Number(a > b) - Number(a < b);
const placeOf = (position: Position | undefined): Place | undefined => (position ? JSON.parse(position) : undefined);

/** The source `file`. It can read any range again, as long as the files stay as they are. */
export class FileSource implements Source {
  readonly #config: FileSourceConfig;
  readonly #baseDir: string;
  readonly #engine: FileEngine;
  readonly #signal: AbortSignal;
  #files: readonly FileEntry[] = [];
  #listedMs = Number.NEGATIVE_INFINITY;
  /** The open file, so that the next round needn't skip rows. `rest` has been read but not emitted. */
  #cursor: { at: string; batches: AsyncGenerator<RecordBatch>; rest: RecordBatch | undefined } | undefined;

  constructor({ config }: StepSpec<FileSourceConfig>, { baseDir, signal }: StepContext, engine: FileEngine) {
    this.#config = config;
    this.#baseDir = baseDir;
    this.#engine = engine;
    this.#signal = signal;
  }

  async poll(from: Position | undefined) {
    const place = placeOf(from);
    if (performance.now() - this.#listedMs >= listingIntervalMs) await this.#list(place);
    const next = this.#next(place);
    if (next) return this.#config.watch && !next.isSettled ? 'idle' : 'ready';
    if (this.#config.watch) return 'idle';
    if (from === undefined)
      throw new PermanentError(
        `no file with data matches ${resolve(this.#baseDir, this.#config.path)}. Correct config.path, or set config.watch to wait for files`,
      );
    return 'ended';
  }

  /** A round reads from one file. */
  async read({ from, to, rowsMax }: ReadRange, emit: Emit): Promise<Position> {
    const [before, target] = [placeOf(from), placeOf(to)];
    if (to !== undefined && to === from) return to;
    if (target) await this.#list(target);
    const file = target ? this.#files.find(({ name }) => name === target.name) : this.#next(before);
    if (!file && !target) return from ?? '';
    if (!file || (target && file.bytes < target.bytes))
      throw new PermanentError(`${target?.name} has to be read again, but is gone or shorter. Restore it`);
    const skip = before?.name === file.name ? before.rows : 0;
    const wanted = target ? target.rows - skip : rowsMax;
    const { rows, isAtEnd } = await this.#emitRows(file, { skip, wanted, isExact: target !== undefined }, emit);
    if (target && rows < wanted) throw new PermanentError(`${file.name} has lost rows since it was read. Restore it`);
    const place: Place = {
      name: file.name,
      bytes: file.bytes,
      hash: await this.#hashOf(file),
      rows: skip + rows,
      isAtEnd,
      earlier: this.#files.indexOf(file),
    };
    return to ?? JSON.stringify(place);
  }

  lagSeconds(position: Position | undefined): number {
    const place = placeOf(position);
    const file = this.#files.find((entry) => hasRowsAfter(entry, place));
    return file ? Math.max(0, Date.now() - file.modifiedMs) / 1000 : 0;
  }

  async describe() {
    await this.#list();
    this.#listedMs = Number.NEGATIVE_INFINITY;
    const [first] = this.#files;
    if (first) for await (const batch of this.#rows(first.name, 0)) return batch.schema;
    return undefined;
  }

  async close(): Promise<void> {
    await this.#cursor?.batches.return(undefined);
  }

  async #emitRows(file: FileEntry, range: { skip: number; wanted: number; isExact: boolean }, emit: Emit) {
    const { skip, wanted, isExact } = range;
    const keyAt = (rows: number) => `${file.name} ${file.bytes} ${rows}`;
    if (this.#cursor?.at !== keyAt(skip)) {
      await this.#cursor?.batches.return(undefined);
      this.#cursor = { at: keyAt(skip), batches: this.#rows(file.name, skip), rest: undefined };
    }
    const cursor = this.#cursor;
    let rows = 0;
    for (let bytes = 0; rows < wanted && (isExact || bytes < roundBytesMax); ) {
      await this.#engine.memory.room(this.#signal);
      const batch: RecordBatch | undefined = cursor.rest ?? (await cursor.batches.next()).value;
      if (!batch) return { rows, isAtEnd: true };
      const taken = Math.min(batch.numRows, wanted - rows);
      const part = taken < batch.numRows ? batch.slice(0, taken) : batch;
      cursor.rest = taken < batch.numRows ? batch.slice(taken) : undefined;
      rows += taken;
      bytes += part.data.byteLength;
      cursor.at = keyAt(skip + rows);
      await emit({ eventType: this.#config.event_type ?? arrowBatchType, rows: part });
    }
    return { rows, isAtEnd: false };
  }

  async *#rows(name: string, skip: number): AsyncGenerator<RecordBatch> {
    try {
      yield* readFileRows(resolve(this.#baseDir, name), { engine: this.#engine, config: this.#config, skip });
    } catch (error) {
      if (!(error instanceof DuckDbError || error instanceof IpcError || error instanceof PermanentError)) throw error;
      // Other steps may hold the memory, so a later attempt can succeed.
      if (error instanceof DuckDbError && error.kind === 'Out of Memory')
        throw new Error(
          `${name} can't be read within the ${this.#engine.memory.bytesMax >> 20} MiB that all file steps share. Raise memory.bytesMax, or write smaller row groups`,
        );
      const message = `${name} can't be read: ${error.message.split(/\n+(?:Possible|The search space)/)[0]}`;
      // A watched file may still be being written.
      throw this.#config.watch ? new Error(message) : new PermanentError(message);
    }
  }

  #next(place: Place | undefined): FileEntry | undefined {
    if (!place) return this.#files[0];
    if (this.#files.filter(({ name }) => compareNames(name, place.name) < 0).length > place.earlier)
      throw new PermanentError(
        `a new file has a name before ${place.name}, which has been read. Give it a later name, or reset the pipeline`,
      );
    const current = this.#files.find(({ name }) => name === place.name);
    if (current ? current.bytes < place.bytes : !place.isAtEnd)
      throw new PermanentError(
        `${place.name} is gone or shorter than when it was read. Restore it, or reset the pipeline`,
      );
    return this.#files.find((file) => hasRowsAfter(file, place));
  }

  async #hashOf({ name, bytes }: Pick<Place, 'name' | 'bytes'>): Promise<string> {
    await using file = await open(resolve(this.#baseDir, name));
    const [hash, length] = [createHash('sha256'), Math.min(bytes, hashedBytes)];
    for (const start of [0, bytes - length])
      hash.update((await file.read(Buffer.alloc(length), 0, length, start)).buffer);
    return hash.digest('base64url').slice(0, 12);
  }

  /** Finds the files, and checks that the one of a place is still the same. */
  async #list(place?: Place): Promise<void> {
    const path = resolve(this.#baseDir, this.#config.path);
    const found = await statIfPresent(path);
    const paths = found?.isFile() ? [path] : await this.#match(found ? path : undefined);
    const files: FileEntry[] = [];
    for (const each of paths) {
      const info = await statIfPresent(each);
      if (info?.isFile() && info.size > 0)
        files.push({
          name: relative(this.#baseDir, each),
          bytes: info.size,
          modifiedMs: info.mtimeMs,
          isSettled: Math.abs(Date.now() - info.mtimeMs) >= settleMs,
        });
    }
    if (place && files.some(({ name }) => name === place.name) && (await this.#hashOf(place)) !== place.hash)
      throw new PermanentError(
        `${place.name} has changed since it was read. Give new files later names, or reset the pipeline`,
      );
    const grown = place?.isAtEnd && files.some(({ name, bytes }) => name === place.name && bytes > place.bytes);
    if (grown) await this.#checkLastLine(place);
    this.#files = files.sort((a, b) => compareNames(a.name, b.name));
    this.#listedMs = performance.now();
  }

  /** Half a line of CSV can pass for a row. The rest of it shows that the row was wrong. */
  async #checkLastLine({ name, bytes }: Place): Promise<void> {
    if ((this.#config.format ?? formatOfName(name)) !== 'csv' || /\.(gz|zst)$/i.test(name)) return;
    await using file = await open(resolve(this.#baseDir, name));
    // In UTF-16, a line break has two bytes.
    const { buffer } = await file.read(Buffer.alloc(3), 0, 3, Math.max(0, bytes - 2));
    if (!/\n\0.$|[\r\n].?$/s.test(buffer.toString('latin1')))
      throw new PermanentError(
        `the last line of ${name} was read before it was complete, so its row may be wrong. Append whole lines, or rename a file when it is complete. Then reset the pipeline`,
      );
  }

  /** The files of a folder, or of the pattern. */
  async #match(folder: string | undefined): Promise<string[]> {
    const { path, format } = this.#config;
    if (folder) return (await filesBelow(folder)).filter((file) => format ?? formatOfName(file));
    const paths: string[] = [];
    for await (const name of glob(path, { cwd: this.#baseDir })) paths.push(resolve(this.#baseDir, name));
    return paths;
  }
}

/** Names that mark files which aren't data, or not yet. */
const leftOut = /^[._]|\.tmp$|^lost\+found$/;

/** Unlike `glob`, this fails for a folder that it can't read, whose rows would be missing. */
async function filesBelow(folder: string): Promise<string[]> {
  const found: string[][] = [];
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(unlessAbsent)) ?? []) {
    const path = join(folder, entry.name);
    if (!leftOut.test(entry.name)) found.push(entry.isDirectory() ? await filesBelow(path) : [path]);
  }
  return found.flat();
}

const statIfPresent = (path: string): Promise<Stats | undefined> => stat(path).catch(unlessAbsent);

function unlessAbsent(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
}

function hasRowsAfter(file: FileEntry, place: Place | undefined): boolean {
  if (!place) return true;
  return file.name === place.name
    ? !place.isAtEnd || file.bytes > place.bytes
    : compareNames(file.name, place.name) > 0;
}
