import type { Catalog, ManifestReader } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import type { Encoder } from '@signaldb/parquet';
import type { Logger, MemoryGuard, Probe } from '@signaldb/runtime';
import type { SetAsideFiles } from '@signaldb/tables/set-aside';
import type { WriterConfig } from './config.ts';
import type { RecentCopies } from './copies/recent-copies.ts';
import type { Deletions } from './files/deletions.ts';
import type { HotFiles } from './files/hot-files.ts';
import type { SortDatabase } from './files/sort-database.ts';
import type { Heads } from './head/heads.ts';
import type { KeyIndexes } from './keys/key-indexes.ts';
import type { WriterMetrics } from './metrics.ts';
import type { BackPressure } from './pacing/back-pressure.ts';
import type { ByteBudget } from './pacing/byte-budget.ts';
import type { CommitSlots } from './pacing/commit-slots.ts';
import type { Overload } from './pacing/overload.ts';
import type { Successes } from './pacing/retry-budget.ts';
import type { RecentBatches } from './recent/recent-batches.ts';
import type { RepeatWindow } from './rows/repeat-window.ts';
import type { SpanFingerprints } from './rows/span-fingerprints.ts';
import type { FileJobs } from './side-files/file-jobs.ts';

/** Check what a writer depends on. */
export interface WriterProbes {
  /** Whether hot files can be written. */
  readonly disk: Probe;
  /** Whether tables can be opened and committed. */
  readonly store: Probe;
}

/** What all parts of a writer share. */
export interface WriterContext {
  readonly config: WriterConfig;
  readonly catalog: Catalog;
  /** The tables as the object store has them, for times in which the catalog is unavailable. */
  readonly storedCatalog?: Pick<Catalog, 'loadTable'> | undefined;
  readonly store: ObjectStore;
  readonly reader: ManifestReader;
  readonly encoder: Encoder;
  readonly repeats: RepeatWindow;
  readonly spanFingerprints: SpanFingerprints;
  readonly hotFiles: HotFiles;
  /** Only with a remote store: what queries read while it fails. */
  readonly copies?: RecentCopies | undefined;
  /** Rows in memory that queries have listed. */
  readonly recentBatches: RecentBatches;
  /** The metrics in memory. */
  readonly heads: Heads;
  /** The acknowledged rows of all writers that couldn't be stored in their tables. */
  readonly setAsideFiles: SetAsideFiles;
  /** Memory for received rows that aren't in a hot file yet, and for what is known of the uncommitted ones. */
  readonly memory: ByteBudget;
  /** The part of that memory which waits for the encoder. */
  readonly backPressure: BackPressure;
  /** What acceptors have said about their load. */
  readonly overload: Overload;
  /** Says when the memory of the whole process is short. */
  readonly guard: Pick<MemoryGuard, 'isShort' | 'room'>;
  /** Whether the acceptor is in this process. It then slows ingest when memory is short. */
  readonly hasAcceptor: boolean;
  /** Memory for rows of small chunks, which are kept to be merged. */
  readonly mergeMemory: ByteBudget;
  /** Hot files that aren't committed yet. */
  readonly disk: ByteBudget;
  /** The positions of rows in primary-key tables. */
  readonly keys: KeyIndexes;
  /** Decides which table commits next. */
  readonly slots: CommitSlots;
  /** Counts how often each step has succeeded, for any table. */
  readonly successes: Successes;
  /**
   * The epoch under which the cluster has assigned a write-ahead log to this writer. Undefined for other write-ahead
   * logs.
   */
  readonly epochOf: (logId: string) => number | undefined;
  /** Whether the cluster has several write-ahead logs. Then rows may arrive later than newer ones of the same table. */
  readonly hasSeveralLogs: () => boolean;
  /** Whether a backup waits for the commit of accepted rows. */
  readonly isBackupWaiting: () => boolean;
  /** The id of the writer that receives a WAL, unless it is this one or the WAL is drained. */
  readonly otherWriterOf: (logId: string) => string | undefined;
  /** They say why rows can't become readable at the moment. */
  readonly probes: WriterProbes;
  readonly metrics: WriterMetrics;
  readonly logger: Logger;
  /** Aborted when the writer has to stop everything. */
  readonly stopping: AbortSignal;
  /** Milliseconds since 1970. */
  readonly now: () => number;
}

/** The part of the writer's context that is needed to store files. */
export type FilesContext = Pick<WriterContext, 'config' | 'store' | 'metrics' | 'logger' | 'stopping'> & {
  readonly hotFiles: Pick<HotFiles, 'scratchPath'>;
};

/** What is needed to maintain tables, in a writer or by command. */
export type MaintenanceContext = FilesContext &
  Pick<WriterContext, 'catalog' | 'reader' | 'encoder' | 'keys' | 'setAsideFiles' | 'hasSeveralLogs' | 'now'> & {
    readonly jobs: FileJobs;
    readonly database: SortDatabase;
    readonly deletions: Deletions;
    readonly overload?: Pick<Overload, 'postponesWork'> | undefined;
  };
