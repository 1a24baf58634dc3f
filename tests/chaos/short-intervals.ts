import type { ProcessName } from '../system/cluster.ts';

const writerFlags = (commitMs: number, maintenanceMs: number): string[] =>
  [
    ['--writer-commit-interval-ms', String(commitMs)],
    ['--writer-maintenance-interval-ms', String(maintenanceMs)],
    ['--writer-snapshots-min', '3'],
    ['--writer-delete-grace-ms', '20000'],
    ['--writer-hot-file-grace-ms', '10000'],
  ].flat();
const writer = [...writerFlags(400, 1500), '--writer-snapshot-age-ms-max', '5000'];
const acceptor = ['--acceptor-log-segment-bytes-max', String(1 << 20), '--acceptor-recover-after-ms', '1000'];

/**
 * Settings with which everything that can be interrupted happens often: commits, compaction, expiry, deletion of files,
 * and new segments of the write-ahead log.
 */
export const shortIntervalFlags: Partial<Record<ProcessName, readonly string[]>> = {
  writer,
  acceptor,
  signaldb: [...writer, ...acceptor],
};

/**
 * Writers learn of each other's writes from snapshots, so these have to outlast a fault and its retries. They commit less
 * often, because two cores would otherwise be too busy to recover between the faults.
 */
export const severalWritersFlags: typeof shortIntervalFlags = {
  ...shortIntervalFlags,
  writer: [...writerFlags(3000, 10_000), '--writer-snapshot-age-ms-max', '180000', '--writer-snapshots-max', '1000'],
};
