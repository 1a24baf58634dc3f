import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { openDatabase } from '@signaldb/duckdb';
import type { FlightService } from '@signaldb/flight';
import type { Catalog } from '@signaldb/iceberg';
import { localFolders, type ObjectStore } from '@signaldb/object-store';
import { availableMemory, hideFolders, type Logger, type Metrics } from '@signaldb/runtime';
import { Sandboxes } from '@signaldb/sql-sandbox';
import type { QuerierConfig } from './config.ts';
import { DuckPool } from './duck-pool.ts';
import { FileAccess } from './files/file-access.ts';
import { LocalFiles } from './files/local-files.ts';
import { createFlightService } from './flight-service.ts';
import { createQuerierProbes, type QuerierProbes } from './health.ts';
import { countSqlProcessEnds, createQuerierMetrics } from './metrics.ts';
import type { Peers } from './peers.ts';
import { RowGroups } from './row-groups/row-groups.ts';
import { ArrowTypes } from './sql/metadata/arrow-types.ts';
import { TableList } from './sql/metadata/table-list.ts';
import { OverflowNumbers } from './sql/schemas/overflow-numbers.ts';
import { SqlService } from './sql/sql-service.ts';
import { StoredViews } from './sql/views/stored-views.ts';
import { createTableReader } from './tables/create-table-reader.ts';
import { SpanGroups } from './traces/span-groups.ts';
import { traceAnswers } from './traces/trace-answers.ts';

/** What a querier needs to answer queries. */
export interface EngineDeps {
  readonly config: QuerierConfig;
  readonly dataDir: string;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
}

/** A querier without its listener and its registration in the cluster. */
export interface Engine {
  readonly service: Partial<FlightService>;
  readonly probes: QuerierProbes;
  close(): Promise<void>;
}

/**
 * Creates the parts that answer queries. The data folder has two subfolders: `cache` outlives a restart, `spill`
 * doesn't.
 */
export function createEngine(
  { config, dataDir, logger, metrics, catalog, store }: EngineDeps,
  peers: Pick<Peers, 'currentState' | 'get'>,
): Engine {
  const origins = { store, clients: peers };
  const localFiles = new LocalFiles({ dir: join(dataDir, 'cache'), origins, bytesMax: config.cacheBytesMax });
  const access = new FileAccess({ origins, localFiles, traceFilterBytesMax: config.traceFilterBytesMax });
  const spillDir = join(dataDir, 'spill');
  rmSync(spillDir, { recursive: true, force: true });
  const sandboxes = new Sandboxes({
    config,
    logger,
    folderOf: (tenant) => localFiles.folderOf(tenant),
    spillDir,
    onEnd: countSqlProcessEnds(metrics),
  });
  const counted = createQuerierMetrics(metrics, { localFiles, access, sandboxes });

  const reader = createTableReader({ config, catalog, store, access, peers, onBarrier: counted.barrier });
  const duck = new DuckPool(
    openDatabase({
      locked: true,
      allowedDirectories: [join(dataDir, 'cache')],
      memoryLimit: '256MB',
      threads: 1,
      sqlBytesMax: ownSqlBytesMax,
      settings: { parquet_metadata_cache: true },
    }),
  );
  const rowGroups = new RowGroups({
    access,
    origins,
    duck,
    cacheBytesMax: Math.min(config.memoryBytesMax, availableMemory() / 8),
    footerBytesMax: Math.min(footerBytesMax, availableMemory() / 12),
  });
  const spans = new SpanGroups({ access, rowGroups, placesBytesMax: config.traceFilterBytesMax });
  const answers = traceAnswers({ config, reader, spans });
  const views = new StoredViews(catalog);
  const tables = new TableList({ catalog, reader, views, types: new ArrowTypes(duck) });
  const sql = new SqlService({
    config,
    catalog,
    tables,
    views,
    reader,
    sandboxes,
    duck,
    numbers: new OverflowNumbers(store),
  });
  const probes = createQuerierProbes({ reader, store, dataDir });
  const forClients = hideFolders([dataDir, ...localFolders(store)], (reason) =>
    logger.warn({ reason }, 'a query could not read everything'),
  );
  return {
    probes,
    service: createFlightService({ config, answers, sql, metrics: counted, logger, probes, forClients }),
    async close() {
      await sql.close();
      await duck.close();
    },
  };
}

/** Enough for the footers of 30,000 files with a hundred columns. */
const footerBytesMax = 512 << 20;

/** SignalDB's own queries name many files, so their texts are long. */
const ownSqlBytesMax = 64 << 20;
