// What maintenance by command needs in addition to the catalog and the store. A writer already has it.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Catalog, createManifestReader } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { createEncoder } from '@signaldb/parquet';
import { createMetrics, type Logger } from '@signaldb/runtime';
import { signalSideFiles } from '@signaldb/side-files';
import { SetAsideFiles } from '@signaldb/tables/set-aside';
import { type WriterSettings, withMemory } from '../config.ts';
import { Deletions } from '../files/deletions.ts';
import { SortDatabase } from '../files/sort-database.ts';
import { KeyIndexes } from '../keys/key-indexes.ts';
import { createWriterMetrics } from '../metrics.ts';
import { FileJobs } from '../side-files/file-jobs.ts';
import type { MaintenanceContext } from '../writer-context.ts';

/** The catalog and the store that maintenance by command works on. */
export interface StoredData {
  readonly config: WriterSettings;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** The control plane's clock, in milliseconds since 1970. This machine's clock may be wrong. */
  readonly now: () => number;
}

/** Opens what maintenance needs in addition to the catalog and the store, and closes it afterwards. */
export async function withTools<T>(data: StoredData, use: (context: MaintenanceContext) => Promise<T>): Promise<T> {
  const { catalog, store, logger, signal, now } = data;
  const config = withMemory(data.config);
  const folder = await mkdtemp(join(tmpdir(), 'signaldb-maintain-'));
  const encoder = createEncoder({ workers: config.encoderThreads, sideFiles: signalSideFiles });
  const reader = createManifestReader({ store });
  let files = 0;
  const hotFiles = { scratchPath: () => join(folder, `${++files}.tmp`) };
  const keys = new KeyIndexes({
    store,
    reader,
    hotFiles,
    stopping: signal,
    memoryBytesMax: config.keyIndexBytesMax,
    tempDirectory: join(folder, 'keys'),
  });
  const context: MaintenanceContext = {
    config,
    catalog,
    store,
    encoder,
    reader,
    hotFiles,
    keys,
    jobs: new FileJobs({ hasThread: config.encoderThreads > 0 }),
    database: new SortDatabase(),
    deletions: new Deletions(store, config.deleteGraceMs),
    setAsideFiles: new SetAsideFiles(store),
    hasSeveralLogs: () => true, // It isn't known here.
    metrics: createWriterMetrics(createMetrics()),
    logger,
    stopping: signal,
    now,
  };

  try {
    return await use(context);
  } finally {
    await context.database.close();
    await context.jobs.close();
    await keys.close();
    await encoder.close();
    await rm(folder, { recursive: true, force: true });
  }
}
