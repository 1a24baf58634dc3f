// The work that compaction does on files of this machine's disk. It runs in the thread of `FileJobs`.
import { statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import type { ByteReader, SideFiles } from '@signaldb/parquet';
import {
  blockingReader,
  type RegroupOptions,
  regroupFiles,
  type SortFilesOptions,
  sortFiles,
} from '@signaldb/parquet/thread';
import { orAfter } from '@signaldb/runtime/async';
import { tidyBetweenTasks } from '@signaldb/runtime/garbage';
import type { BuildOutcome, RollUpBuild, RollUpFile, RollUpMerge } from '@signaldb/side-files/day-index';
import { buildSideFilesOfLogs, kinds } from './kinds.ts';
import { mergeSideFiles } from './merge.ts';
import { rollUpKinds } from './roll-up-kinds.ts';

interface InFolder {
  /** An empty folder for the new files. The caller deletes it. */
  readonly folder: string;
}

export type SortJob = SortFilesOptions & InFolder;
export type RegroupJob = RegroupOptions & InFolder;

const collectionMsMax = 500;

/** Files are named by their paths. */
function storageIn(folder: string) {
  let count = 0;
  const write = async (bytes: Uint8Array) => {
    const path = join(folder, `${++count}.parquet`);
    await writeFile(path, bytes);
    if (!isMainThread) await orAfter(tidyBetweenTasks(), collectionMsMax);
    return path;
  };
  return { open: async (path: string) => diskReader(path), write, remove: (path: string) => rm(path) };
}

/** A data file on this machine's disk. */
export interface NamedFile {
  readonly path: string;
  /** The end of a Parquet file, which takes the place of the file's own footer and gives its columns the table's names. */
  readonly footer: Uint8Array;
}

export interface SideFileJob extends NamedFile {
  readonly name: string;
  readonly table: string;
}

/** An input of a roll-up on this machine's disk. */
export interface FetchedFile extends Pick<RollUpFile, 'uri' | 'rows' | 'minMs' | 'maxMs'> {
  readonly data: NamedFile;
  readonly sideFile: string | undefined;
}

interface OfKind {
  readonly kind: string;
}

export const jobs = {
  sort: (job: SortJob): Promise<readonly string[]> => sortFiles(storageIn(job.folder), job),

  regroup: (job: RegroupJob): Promise<readonly string[]> => regroupFiles(storageIn(job.folder), job),

  /** Builds a side file of a data file. Throws ParquetError. */
  sideFile: (job: SideFileJob): Promise<Uint8Array> =>
    kinds[job.name]!.build(withFooter(job), job.table, diskReader(job.path)),

  sideFilesOfLogs: (job: NamedFile): Promise<SideFiles> => buildSideFilesOfLogs(withFooter(job)),

  mergeSideFiles,

  async buildRollUp(job: RollUpBuild<FetchedFile> & OfKind): Promise<BuildOutcome> {
    const [files, neighbours] = [job.files.map(openFetched), job.neighbours.map(openFetched)];
    return (await builderOf(job)).build({ ...job, files, neighbours });
  },

  async mergeRollUps(job: RollUpMerge<string> & OfKind): Promise<void> {
    const inputs = job.inputs.map((input) => ({ ...input, file: diskReader(input.file) }));
    await (await builderOf(job)).merge({ ...job, inputs });
  },
};

const builderOf = ({ kind }: OfKind) => rollUpKinds.find(({ name }) => name === kind)!.load();

const openFetched = ({ data, sideFile, ...file }: FetchedFile): RollUpFile => ({
  ...file,
  data: withFooter(data),
  sideFile: sideFile === undefined ? undefined : diskReader(sideFile),
});

function withFooter({ path, footer }: NamedFile): ByteReader {
  const file = diskReader(path);
  const read = async (start: number, end: number): Promise<Uint8Array> => {
    if (end <= file.size) return file.read(start, end);
    const own = await file.read(Math.min(start, file.size), file.size);
    return Buffer.concat([own, footer.subarray(Math.max(0, start - file.size), end - file.size)]);
  };
  return { size: file.size + footer.length, read };
}

/** Keeps no file open, because a sort may read thousands. */
const diskReader = (path: string): ByteReader => blockingReader(path, statSync(path).size);

export type Jobs = typeof jobs;
