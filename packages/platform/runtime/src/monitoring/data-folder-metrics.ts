import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import type { Metrics } from './metrics.ts';

/**
 * Adds metrics on the free space of the file system with the data folder. They have no value while it can't be
 * determined.
 */
export function addDataFolderMetrics(metrics: Metrics, dir: string): void {
  const gauge = (name: string, help: string, bytesOf: (found: StatsFs) => number) =>
    metrics.gauge({
      name,
      help,
      async collect(bytes) {
        const found = await statfs(dir).catch(() => undefined);
        if (found) bytes.set(bytesOf(found));
        else bytes.reset();
      },
    });
  gauge('signaldb_data_folder_free_bytes', 'Free bytes of the data directory’s file system', (f) => f.bavail * f.bsize);
  gauge('signaldb_data_folder_size_bytes', 'Size of the data directory’s file system', (f) => f.blocks * f.bsize);
}
