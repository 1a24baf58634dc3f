// Which objects of a table the queries of the last hour read.
import {
  currentSchema,
  currentSnapshot,
  type DataFile,
  deserializeValue,
  fileStampOf,
  hoursOfManifest,
  type ManifestReader,
  type TableMetadata,
} from '@signaldb/iceberg';
import { hourColumn, type SignalTable } from '@signaldb/tables';

/** A manifest list, a manifest, a data file or a delete file. */
export interface RecentObject {
  readonly uri: string;
  readonly bytes?: number;
  /** Only for a data file: the Unix time of its last row, or 0 if that isn't known. */
  readonly lastMs?: number;
}

export const hourMs = 3_600_000;
/** Queries read before their range too: TraceQL an hour for the rest of a trace, and PromQL its windows. */
export const recentMs = 2 * hourMs + 600_000;
/** TraceQL looks for long spans in the manifests of this time before that. */
const longSpanMsMax = 24 * hourMs;
/** Such a table is kept whole. TraceQL reads all of it, and SQL may join it. */
const tinyTable = { files: 16, rows: 100_000 };

/** Lists the objects of the current snapshot. Rejects if a manifest can't be read. */
export async function recentObjects(
  reader: ManifestReader,
  metadata: TableMetadata,
  signal: SignalTable | undefined,
  nowMs: number,
): Promise<RecentObject[]> {
  const snapshot = currentSnapshot(metadata);
  if (!snapshot) return [];
  const { 'total-data-files': fileCount, 'total-records': rows } = snapshot.summary ?? {};
  const isTiny = Number(fileCount) <= tinyTable.files && Number(rows) <= tinyTable.rows;
  if (!signal && !isTiny) return [];
  const idOf = (column: string | undefined) =>
    (signal && currentSchema(metadata).fields.find(({ name }) => name === column)?.id) ?? -1;
  const [hourId, timeId, durationId] = [idOf(hourColumn), idOf(signal?.timeColumn), idOf('duration_ns')];
  const sinceMs = isTiny ? -Infinity : nowMs - recentMs;
  const listedSinceMs = sinceMs - (durationId < 0 ? 0 : longSpanMsMax);

  const manifests = (await reader.list(snapshot, metadata)).filter((manifest) => {
    // A range without an end also reads the manifests of 1970, and all those of delete files.
    const [first, last] = hoursOfManifest(manifest, metadata, hourId) ?? [0, 0];
    return first <= 0 || manifest.content === 'deletes' || (last + 1) * hourMs > listedSinceMs;
  });
  const files: DataFile[] = [];
  for (const manifest of manifests) {
    for (const entry of await reader.entries(manifest, metadata, [timeId, durationId])) {
      // Another engine may replace a data file under the same name, so a copy could be stale.
      const isForeign = entry.file.content === 'data' && fileStampOf(entry) !== undefined;
      if (entry.status !== 'deleted' && !isForeign) files.push(entry.file);
    }
  }
  const lastMsOf = (file: DataFile) => (file.content === 'data' ? msOf(file['upper-bounds'], timeId) : undefined);
  // The trace of a span that ran in the last hour may be in any file since that span began.
  const fromMs = files
    .filter((file) => (lastMsOf(file) ?? 0) + (msOf(file['upper-bounds'], durationId) ?? -Infinity) >= nowMs - hourMs)
    .reduce((earliest, file) => Math.min(earliest, msOf(file['lower-bounds'], timeId) ?? earliest), sinceMs);
  return [
    { uri: snapshot['manifest-list'] },
    ...manifests.map((manifest) => ({ uri: manifest['manifest-path'] })),
    ...files
      .filter((file) => (lastMsOf(file) ?? Infinity) >= fromMs)
      .map((file) => ({
        uri: file['file-path'],
        bytes: file['file-size-in-bytes'],
        ...(file.content === 'data' && { lastMs: lastMsOf(file) ?? 0 }),
      })),
  ];
}

function msOf(bounds: DataFile['lower-bounds'], fieldId: number): number | undefined {
  const bytes = bounds?.get(fieldId);
  return bytes && Number(deserializeValue('long', bytes)) / 1e6;
}
