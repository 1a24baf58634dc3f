import { AsyncLocalStorage } from 'node:async_hooks';
import type { QueryStage } from '@signaldb/protocol';

/** Rows that a stage reads: a row group of a file, or a batch in a writer's memory. */
export interface RowsRead {
  /** Absent for a batch. */
  readonly file?: string;
  /** Unique among all row groups and batches. */
  readonly key: string;
}

/** What a stage has read so far. */
class StageReads {
  bytes = 0;
  readonly rows = new Map<string, RowsRead>();
}

/**
 * Files are read by code that doesn't know the query, and through caches that all queries share. This storage connects
 * the two.
 */
const running = new AsyncLocalStorage<StageReads>();

/** Counts bytes that were fetched from a file. Bytes from a cache aren't counted. */
export function noteBytesRead(bytes: number): void {
  const stage = running.getStore();
  if (stage !== undefined) stage.bytes += bytes;
}

/** Counts a row group or batch, once for each stage that reads it. */
export function noteRowsRead(rows: RowsRead): void {
  running.getStore()?.rows.set(rows.key, rows);
}

/** The stages of a query, and what each of them cost. */
export class QueryStages {
  readonly done: QueryStage[] = [];

  /** Runs a stage and measures it. */
  async run<T>(stage: string, work: () => Promise<T>): Promise<T> {
    const reads = new StageReads();
    const began = performance.now();
    try {
      return await running.run(reads, work);
    } finally {
      const rows = [...reads.rows.values()];
      const inFiles = rows.flatMap(({ file }) => file ?? []);
      this.add({
        stage,
        ms: performance.now() - began,
        files: new Set(inFiles).size,
        rowGroups: inFiles.length,
        recentBatches: rows.length - inFiles.length,
        bytesRead: reads.bytes,
      });
    }
  }

  add(stage: QueryStage): void {
    this.done.push({ ...stage, ms: Math.round(stage.ms * 1000) / 1000 });
  }
}
