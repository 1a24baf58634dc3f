// The data files of a signal's table, as far as its day index needs them.

import {
  currentSchema,
  currentSnapshot,
  type DataFile,
  deserializeValue,
  FileProjection,
  fileStampOf,
  type ManifestReader,
  type TableMetadata,
} from '@signaldb/iceberg';
import { earliest, latest, nsPerMs } from '@signaldb/query-kit/time';
import { type FileIds, indexIdOf } from '@signaldb/side-files/trace-index';
import pMap from 'p-map';

export interface SpanFile {
  readonly id: string;
  readonly uri: string;
  readonly rows: number;
  readonly bytes: number;
  /** The sequence number of the commit that added it. */
  readonly sequence: number;
  /** Bounds of the spans' starts, and of their ends. */
  readonly minMs: number;
  readonly maxMs: number;
  readonly endMs: number;
  /** Whether SignalDB has written it. */
  readonly isOwn: boolean;
  /** Whether columns without field ids have the table's names. */
  readonly isPlain: boolean;
  /** Its entry in the manifest, with few of the columns' statistics. */
  readonly file: DataFile;
}

/** Data files by the ids of their manifests. */
export type SpanFiles = ReadonlyMap<string, readonly SpanFile[]>;

const manifestsAtOnce = 8;

/** The field id of a column. */
export const fieldIdOf = (metadata: TableMetadata, column: string): number =>
  currentSchema(metadata).fields.find(({ name }) => name === column)?.id ?? -1;

/** The files of the current snapshot. Only the manifests that aren't in `known` are read. */
export async function listDataFiles(
  reader: ManifestReader,
  metadata: TableMetadata,
  known: SpanFiles,
  timeColumn = 'start_time',
  idOf: FileIds = indexIdOf,
): Promise<SpanFiles> {
  const snapshot = currentSnapshot(metadata);
  const manifests = (snapshot ? await reader.list(snapshot, metadata) : []).filter(({ content }) => content === 'data');
  const [start, duration] = [fieldIdOf(metadata, timeColumn), fieldIdOf(metadata, 'duration_ns')];
  function describe(file: DataFile, stamp: string | undefined, sequence: number): SpanFile {
    const maxMs = msOf(file['upper-bounds']?.get(start), latest) + 1;
    return {
      id: idOf(file['file-path'], stamp),
      uri: file['file-path'],
      rows: file['record-count'],
      bytes: file['file-size-in-bytes'],
      sequence,
      minMs: msOf(file['lower-bounds']?.get(start), earliest),
      maxMs,
      endMs: maxMs + Math.max(0, msOf(file['upper-bounds']?.get(duration), 0n)) + 1,
      isOwn: stamp === undefined,
      isPlain: new FileProjection(metadata, file).isPlain,
      file,
    };
  }
  async function filesOf(manifest: (typeof manifests)[number]): Promise<[string, readonly SpanFile[]]> {
    const id = indexIdOf(manifest['manifest-path']);
    if (known.has(id)) return [id, known.get(id)!];
    const entries = await reader.entries(manifest, metadata, [start, duration]);
    const live = entries.filter(({ status }) => status !== 'deleted');
    return [id, live.map((entry) => describe(entry.file, fileStampOf(entry), entry.fileSequenceNumber))];
  }
  return new Map(await pMap(manifests, filesOf, { concurrency: manifestsAtOnce }));
}

/** A bound in nanoseconds, rounded down to milliseconds. */
function msOf(bound: Uint8Array | undefined, otherwise: bigint): number {
  const ns = bound ? (deserializeValue('long', bound) as bigint) : otherwise;
  return Number(ns / nsPerMs) - (ns % nsPerMs < 0n ? 1 : 0);
}
