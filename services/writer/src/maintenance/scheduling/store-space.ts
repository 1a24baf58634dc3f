// On the disk of a local store, expired files may take more space than the tables. So when that disk fills up,
// maintenance runs more often, and keeps old snapshots and their files only for the queries that are running.

import { localFolders } from '@signaldb/object-store';
import { type DiskPressure, type DiskSpace, diskSpace } from '@signaldb/runtime';
import { type WriterConfig, writerConfig } from '../../config.ts';
import type { WriterContext } from '../../writer-context.ts';
import { freeBytesPerSortedByte } from '../compaction/choose-runs.ts';

/** Upper limits for the times of maintenance. */
interface Pace {
  readonly roundMs: number;
  readonly allTablesMs: number;
  /** For the age of snapshots, and then for the wait of their files. */
  readonly graceMs: number;
}

const paces: Readonly<Record<DiskPressure, Pace>> = {
  none: { roundMs: Infinity, allTablesMs: Infinity, graceMs: Infinity },
  low: { roundMs: 5000, allTablesMs: 60_000, graceMs: 60_000 },
  critical: { roundMs: 500, allTablesMs: 10_000, graceMs: 1500 },
};

const warningIntervalMs = 3_600_000;

const isDefault = (config: WriterConfig, key: 'snapshotAgeMsMax' | 'deleteGraceMs'): boolean =>
  config[key] === writerConfig.shape[key].parse(undefined);

/**
 * Shortens the times that have their default values. Users' own tables keep their snapshots, which may be the only way
 * back from a wrong change.
 */
export function withLittleSpace(config: WriterConfig, space: DiskSpace, isSignal: boolean): WriterConfig {
  if (space.pressure === 'none') return config;
  const { graceMs } = paces[space.pressure];
  return {
    ...config,
    ...(isSignal && isDefault(config, 'snapshotAgeMsMax') && { snapshotAgeMsMax: graceMs }),
    combineBytesMax: space.freeBytes / freeBytesPerSortedByte,
  };
}

/** The free space of the object store. Only a local one runs short. */
export class StoreSpace {
  /** Undefined unless the store is local. */
  readonly dir: string | undefined;
  readonly #context: WriterContext;
  #space: DiskSpace = { freeBytes: Infinity, reserveBytes: 0, pressure: 'none' };
  #warnedMs = -Infinity;

  constructor(context: WriterContext) {
    this.#context = context;
    this.dir = localFolders(context.store)[0];
  }

  get isShort(): boolean {
    return this.#space.pressure !== 'none';
  }

  get pace(): Pace {
    return paces[this.#space.pressure];
  }

  /** The longest wait of expired files. */
  get deleteGraceMsMax(): number {
    return isDefault(this.#context.config, 'deleteGraceMs') ? this.pace.graceMs : Infinity;
  }

  /** The settings for a table's maintenance at the present free space. */
  configOf(isSignal: boolean): WriterConfig {
    return withLittleSpace(this.#context.config, this.#space, isSignal);
  }

  async measure(): Promise<void> {
    if (this.dir === undefined) return;
    const space = await diskSpace(this.dir);
    const { retention, retentionBytesMax } = this.#context.config;
    // Without a retention, little expires, so nothing changes until writes are about to be rejected.
    const canWait = space.pressure === 'low' && !retention && !retentionBytesMax;
    this.#space = canWait ? { ...space, pressure: 'none' } : space;
    if (!this.isShort || performance.now() - this.#warnedMs < warningIntervalMs) return;
    this.#warnedMs = performance.now();
    this.#context.logger.warn(
      { freeBytes: this.#space.freeBytes },
      'the disk of the tables is short of space, so old snapshots and their files are deleted early',
    );
  }
}
