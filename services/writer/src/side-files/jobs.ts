// The work that compaction does on files of this machine's disk. It runs in the thread of `FileJobs`.
import { statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ByteReader } from '@signaldb/parquet';
import {
  blockingReader,
  type RegroupOptions,
  regroupFiles,
  type SortFilesOptions,
  sortFiles,
} from '@signaldb/parquet/thread';
import { kinds } from './kinds.ts';

interface InFolder {
  /** An empty folder for the new files. The caller deletes it. */
  readonly folder: string;
}

export type SortJob = SortFilesOptions & InFolder;
export type RegroupJob = RegroupOptions & InFolder;

/** Files are named by their paths. */
function storageIn(folder: string) {
  let count = 0;
  const write = async (bytes: Uint8Array) => {
    const path = join(folder, `${++count}.parquet`);
    await writeFile(path, bytes);
    return path;
  };
  return { open: async (path: string) => diskReader(path), write, remove: (path: string) => rm(path) };
}

export interface SideFileJob {
  readonly name: string;
  readonly table: string;
  readonly path: string;
  /** The end of a Parquet file, which takes the place of the file's own footer and gives its columns the table's names. */
  readonly footer: Uint8Array;
}

export const jobs = {
  sort: (job: SortJob): Promise<readonly string[]> => sortFiles(storageIn(job.folder), job),

  regroup: (job: RegroupJob): Promise<readonly string[]> => regroupFiles(storageIn(job.folder), job),

  /** Builds a side file of a data file. Throws ParquetError. */
  sideFile({ name, table, path, footer }: SideFileJob): Promise<Uint8Array> {
    const file = diskReader(path);
    const read = async (start: number, end: number): Promise<Uint8Array> => {
      if (end <= file.size) return file.read(start, end);
      const own = await file.read(Math.min(start, file.size), file.size);
      return Buffer.concat([own, footer.subarray(Math.max(0, start - file.size), end - file.size)]);
    };
    return kinds[name]!.build({ size: file.size + footer.length, read }, table, file);
  },
};

/** Keeps no file open, because a sort may read thousands. */
const diskReader = (path: string): ByteReader => blockingReader(path, statSync(path).size);

export type Jobs = typeof jobs;
