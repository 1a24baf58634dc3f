import { rm } from 'node:fs/promises';
import type { DataFile } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { ParquetError, verifyCopy } from '@signaldb/parquet';
import { withSideFiles } from '@signaldb/tables';
import type { HotFiles } from './hot-files.ts';

interface ScratchDeps {
  readonly store: ObjectStore;
  readonly hotFiles: Pick<HotFiles, 'scratchPath'>;
  readonly stopping: AbortSignal;
}

/** Temporary files on this machine's disk. Disposing deletes them. */
export class ScratchFiles implements AsyncDisposable {
  readonly #deps: ScratchDeps;
  readonly #paths: string[] = [];

  constructor(deps: ScratchDeps) {
    this.#deps = deps;
  }

  /** The path for a new file. */
  newPath({ hasSideFiles = false } = {}): string {
    const path = this.#deps.hotFiles.scratchPath();
    this.#paths.push(...(hasSideFiles ? withSideFiles(path) : [path]));
    return path;
  }

  /** Downloads a file of a table, and returns its path. Throws ParquetError if it is damaged or has another format. */
  async copyOf({ 'file-path': uri, 'file-format': format }: DataFile): Promise<string> {
    if (format !== 'PARQUET') throw new ParquetError(`${uri} is a file of the format ${format}, not Parquet`);
    const { store, stopping } = this.#deps;
    const path = this.newPath();
    await store.download(store.keyOf(uri), path, { signal: stopping });
    await verifyCopy(path, uri);
    return path;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const path of this.#paths) await rm(path, { force: true });
  }
}
