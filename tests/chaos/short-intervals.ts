import type { ProcessName } from '../system/cluster.ts';

const writer = [
  ['--writer-commit-interval-ms', '400'],
  ['--writer-maintenance-interval-ms', '1500'],
  ['--writer-snapshots-min', '3'],
  ['--writer-delete-grace-ms', '20000'],
  ['--writer-hot-file-grace-ms', '10000'],
].flat();
const earlyExpiry = ['--writer-snapshot-age-ms-max', '5000'];
const acceptor = ['--acceptor-log-segment-bytes-max', String(1 << 20), '--acceptor-recover-after-ms', '1000'];

/**
 * Settings with which everything that can be interrupted happens often: commits, compaction, expiry, deletion of files,
 * and new segments of the write-ahead log.
 */
export const shortIntervalFlags: Partial<Record<ProcessName, readonly string[]>> = {
  writer: [...writer, ...earlyExpiry],
  acceptor,
  signaldb: [...writer, ...earlyExpiry, ...acceptor],
};

/** Writers learn of each other's writes from snapshots, so these have to outlast a fault and its retries. */
export const severalWritersFlags: typeof shortIntervalFlags = {
  ...shortIntervalFlags,
  writer: [...writer, '--writer-snapshot-age-ms-max', '180000', '--writer-snapshots-max', '1000'],
};
