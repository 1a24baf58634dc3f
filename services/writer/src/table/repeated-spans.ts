import { crc32 } from 'node:zlib';
import {
  ancestors,
  columnByName,
  currentSchema,
  type DataFile,
  deserializeValue,
  type PlannedFile,
  planFiles,
  type Snapshot,
  type TableMetadata,
} from '@signaldb/iceberg';
import { isNotFound } from '@signaldb/object-store';
import { type ByteReader, openDiskFile, ParquetError } from '@signaldb/parquet';
import { Semaphore } from '@signaldb/runtime/async';
import pMap from 'p-map';
import type { HotFile } from '../files/hot-files.ts';
import type { ReceivedRows } from '../rows/runs.ts';
import { fingerprintsOf, type SpanIds, spanIdsOf } from '../rows/span-fingerprints.ts';
import { SpanSampler } from '../rows/span-sampler.ts';
import type { WriterContext } from '../writer-context.ts';
import { hasTimeIn, openDataFile, spanIdsIn, visitSpans } from './stored-spans.ts';
import type { TableHandle } from './table-handle.ts';

/** Spans whose fingerprints were known. */
interface Suspects {
  readonly startsNs: BigInt64Array;
  /** By WAL, the LSN up to which rows may be copies of them. */
  readonly lsns: ReadonlyMap<string, number>;
}

const filesAtOnce = 4;

/**
 * Finds the copies of spans that senders have repeated in other requests, so that a commit can leave them out.
 *
 * A fingerprint that was seen before makes a span's start time suspect. The commit then compares the rows with such
 * times exactly, with each other and with the table's files. So a row is left out only if the same snapshot has the
 * span. See services/acceptor/docs/retries.md.
 */
export class RepeatedSpans {
  /** Rises when the spans of others' commits have brought suspects. An earlier search for copies is then outdated. */
  revision = 0;
  readonly #context: WriterContext;
  readonly #table: TableHandle;
  readonly #seed: number;
  readonly #sampler = new SpanSampler();
  readonly #mutex = new Semaphore();
  /** By WAL, the last LSN whose spans have fingerprints. A new stream sends rows again. */
  readonly #notedLsns = new Map<string, number>();
  readonly #ownSnapshots = new Set<string>();
  #suspects: Suspects[] = [];
  /** The newest version of the table whose recent spans have fingerprints. */
  #known: TableMetadata | undefined;

  constructor(context: WriterContext, table: TableHandle) {
    this.#context = context;
    this.#table = table;
    this.#seed = crc32(table.key);
  }

  /** Call this for rows that wait for their commit. */
  note(logId: string, { batch, runs, lastLsn }: ReceivedRows): void {
    const { config, spanFingerprints, repeats, hasSeveralLogs } = this.#context;
    const notedLsn = this.#notedLsns.get(logId) ?? 0;
    const ids = lastLsn > notedLsn && spanIdsOf(batch);
    if (!ids) return;
    this.#notedLsns.set(logId, lastLsn);
    const words = fingerprintsOf(ids, this.#seed);
    const first = runs.reduce((rows, run) => rows + (run.lsn <= notedLsn ? run.rows : 0), 0);
    this.#suspect(ids, spanFingerprints.add(words, first));
    if (config.repeatsMax === 0 || !hasSeveralLogs()) return;
    const write = { logId, lsn: lastLsn, acceptedMs: runs.at(-1)?.acceptedMs ?? 0 };
    for (const key of this.#sampler.keysOf(words, performance.now())) repeats.list(this.#table.key, key, write);
  }

  /** The spans of this writer's snapshots have their fingerprints already. */
  noteOwn(snapshotId: number): void {
    this.#ownSnapshots.add(String(snapshotId));
  }

  /** Whether uncommitted rows may be copies. */
  get hasSuspects(): boolean {
    return this.#suspects.some(({ lsns }) =>
      this.#table.parts.some((part) => part.holds(lsns.get(part.log.logId) ?? -1)),
    );
  }

  /** Whether `learn` has nothing to do. */
  knows(metadata: TableMetadata): boolean {
    const known = this.#known;
    return (
      known?.['table-uuid'] === metadata['table-uuid'] &&
      known['last-sequence-number'] >= metadata['last-sequence-number']
    );
  }

  /** Takes the fingerprints of the spans that other writers or an earlier process have committed. Throws ObjectStoreError. */
  learn(metadata: TableMetadata): Promise<void> {
    return this.#mutex.run(async () => {
      if (this.knows(metadata)) return;
      const { spanFingerprints } = this.#context;
      const addAll = async (file: ByteReader) => {
        for await (const ids of spanIdsIn(file))
          if (this.#suspect(ids, spanFingerprints.add(fingerprintsOf(ids, this.#seed)))) this.revision++;
      };
      await this.#readEach(newest(await this.#unknownFiles(metadata), spanFingerprints.spansMin), addAll);
      this.#known = metadata;
      for (const snapshot of metadata.snapshots) this.#ownSnapshots.delete(String(snapshot['snapshot-id']));
    });
  }

  /**
   * For each of these files, the rows whose spans are in the table or in an earlier one of the rows. Call `learn` first.
   * Throws ObjectStoreError.
   */
  async copiesIn(files: readonly HotFile[]): Promise<Map<HotFile, number[]>> {
    const startsNs = this.#suspectStarts();
    if (startsNs.length === 0) return new Map();
    type Place = { readonly file: HotFile; readonly row: number };
    const firsts = new Map<string, Place>();
    const copies: Place[] = [];
    for (const file of files) {
      await using reader = await openDiskFile(file.path);
      await visitSpans(reader, startsNs, (key, row) => {
        if (firsts.has(key)) copies.push({ file, row });
        else firsts.set(key, { file, row });
      });
    }
    const onStored = (key: string) => {
      const first = firsts.get(key);
      if (firsts.delete(key)) copies.push(first!);
    };
    if (firsts.size > 0)
      await this.#readEach(await this.#filesWith(startsNs), (file) => visitSpans(file, startsNs, onStored));
    const byFile = Map.groupBy(copies, ({ file }) => file);
    return new Map([...byFile].map(([file, own]) => [file, own.map(({ row }) => row)]));
  }

  #suspect({ startsNs }: SpanIds, rows: readonly number[]): boolean {
    if (rows.length === 0) return false;
    this.#suspects.push({ startsNs: BigInt64Array.from(rows, (row) => startsNs[row]!), lsns: this.#uncommittedLsns() });
    return true;
  }

  #uncommittedLsns(lsns: ReadonlyMap<string, number> = this.#notedLsns): Map<string, number> {
    return new Map([...lsns].filter(([logId, lsn]) => lsn > (this.#table.knownCommittedLsnOf(logId)?.lsn ?? 0)));
  }

  /** In ascending order. Forgets the suspects whose rows are committed. */
  #suspectStarts(): BigInt64Array {
    this.#suspects = this.#suspects.filter(({ lsns }) => this.#uncommittedLsns(lsns).size > 0);
    return BigInt64Array.from(this.#suspects.flatMap(({ startsNs }) => [...startsNs])).sort();
  }

  /** The files that others have added since the known version, as far as waiting rows can be retries of their spans. */
  async #unknownFiles(metadata: TableMetadata): Promise<PlannedFile[]> {
    const { config, store, reader } = this.#context;
    const known = this.#known?.['table-uuid'] === metadata['table-uuid'] ? this.#known['last-sequence-number'] : 0;
    const oldestMs = Math.min(
      this.#context.now(),
      ...this.#table.parts.flatMap(
        ({ chunks, firstWaiting }) => (chunks[0] ?? firstWaiting)?.runs[0]?.acceptedMs ?? [],
      ),
    );
    const history = [...ancestors(metadata, metadata['current-snapshot-id'] ?? -1)];
    const isDone = (snapshot: Snapshot) =>
      snapshot['sequence-number'] <= known || snapshot['timestamp-ms'] < oldestMs - config.repeatMsMax;
    const lastDone = history.findIndex(isDone);
    const addedAfter = async (sequence: number, snapshot?: Snapshot) => {
      const { files } = await planFiles({
        ...{ metadata, store, reader, snapshotId: snapshot?.['snapshot-id'], metricsOf: [] },
        keepsManifest: (manifest) => manifest['sequence-number'] > sequence,
        keepsFile: ({ fileSequenceNumber }) => fileSequenceNumber > sequence,
      });
      return files;
    };
    // The snapshots that added the spans have expired, so the present files stand for them.
    if (lastDone < 0 && (history.at(-1)?.['sequence-number'] ?? 0) > known + 1) return [...(await addedAfter(known))];
    const appends = history
      .slice(0, lastDone < 0 ? undefined : lastDone)
      .filter(({ summary, 'snapshot-id': id }) => summary.operation === 'append' && !this.#ownSnapshots.has(`${id}`));
    const filesOf = (snapshot: Snapshot) => addedAfter(snapshot['sequence-number'] - 1, snapshot);
    return (await pMap(appends, filesOf, { concurrency: filesAtOnce })).flat();
  }

  /** The table's files that may have spans with these starts. A file with deleted rows proves nothing. */
  async #filesWith(startsNs: BigInt64Array): Promise<DataFile[]> {
    const { store, reader } = this.#context;
    const { state } = this.#table;
    const isNewer = this.#known!['last-sequence-number'] > state.metadata['last-sequence-number'];
    const metadata = isNewer && this.knows(state.metadata) ? this.#known! : state.metadata;
    const id = columnByName(currentSchema(metadata), 'start_time')?.id;
    if (id === undefined) return [];
    const where = [{ column: 'start_time', min: startsNs[0]!, max: startsNs.at(-1)! }];
    const supports = { positionDeletes: true, equalityDeletes: true, deletionVectors: true };
    const { files } = await planFiles({ metadata, store, reader, where, supports, metricsOf: [] });
    return files.flatMap(({ file, deletes }) => {
      const bounds = [file['lower-bounds']?.get(id), file['upper-bounds']?.get(id)];
      const [min, max] = bounds.map((bound) => bound && (deserializeValue('long', bound) as bigint));
      const mayHave = min === undefined || max === undefined || hasTimeIn(startsNs, { min, max });
      return mayHave && deletes.length === 0 ? [file] : [];
    });
  }

  /** A missing or damaged file is skipped, so that it can't keep rows out of the table. */
  async #readEach(files: readonly DataFile[], read: (file: ByteReader) => Promise<void>): Promise<void> {
    const { store, stopping, logger } = this.#context;
    const readOne = async (file: DataFile) => {
      try {
        await read(await openDataFile(store, file, stopping));
      } catch (err) {
        if (!(err instanceof ParquetError || isNotFound(err))) throw err;
        logger.warn({ err, file: file['file-path'] }, 'a file cannot be read: copies of its spans are stored too');
      }
    };
    await pMap(files, readOne, { concurrency: filesAtOnce });
  }
}

/** The newest files, until they have a number of rows. */
function newest(files: readonly PlannedFile[], rowsMax: number): DataFile[] {
  const taken: DataFile[] = [];
  let rows = 0;
  for (const { file } of files.toSorted((a, b) => b.fileSequenceNumber - a.fileSequenceNumber)) {
    if (rows >= rowsMax) break;
    taken.push(file);
    rows += file['record-count'];
  }
  return taken;
}
