import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { CompactionNotes } from '../compaction/compaction.ts';
import { IndexState } from '../index/index-state.ts';
import type { RollUpHistories } from '../index/update-roll-ups.ts';
import type { StoredTimes } from '../retention/file-times.ts';
import type { Shard } from './maintainer.ts';

/** What is remembered about a table between two visits. */
export class Visits {
  compaction = new CompactionNotes();
  readonly index = new IndexState();
  readonly rollUps: RollUpHistories = new Map();
  /** The table's metadata file at the start of the last visit that found nothing more to do. */
  done: string | undefined;
  /** The steps that the last visit has stopped at a limit. */
  readonly behind = new Set<string>();
  /** By `performance.now()`, since when a step has stopped at a limit or failed in every visit. */
  readonly behindSinceMs = new Map<string, number>();
  hoursWithoutRollUps = 0;
  /** When the last search for old rows and snapshots was, by `performance.now()`. */
  lookedMs = Number.NEGATIVE_INFINITY;
  /** When the next search of the table's folder is, by `performance.now()`. */
  searchAtMs: number;
  /** The keys of files that the last search found unused. If the next search finds them too, they are deleted. */
  unused: ReadonlySet<string> = new Set();
  readonly stored: StoredTimes = new Map();
  /** The files that were checked for rows whose condition has a shorter retention. */
  readonly checked = new Set<string>();
  /** When each warning for the operator was last logged, by `performance.now()`. */
  readonly warned = new Map<string, number>();
  /** The failures of a table that has a problem of its own, and when its maintenance is tried again. */
  failures = 0;
  retryAtMs = 0;
  /** Whether this writer also applies the steps that aren't divided by hours. */
  isMaintainer = true;
  #shard: Shard | undefined;

  constructor(orphanIntervalMs: number) {
    // The searches of different tables are spread over time, also after a restart.
    this.searchAtMs = performance.now() + Math.random() * orphanIntervalMs;
  }

  /** Says which part of the work is this writer's from now on. */
  assign(isMaintainer: boolean, shard: Shard | undefined): void {
    const isSameShard = shard?.place === this.#shard?.place && shard?.count === this.#shard?.count;
    if (isSameShard && isMaintainer === this.isMaintainer) return;
    this.isMaintainer = isMaintainer;
    this.#shard = shard;
    this.done = undefined;
    this.behindSinceMs.clear();
    this.compaction = new CompactionNotes();
    this.compaction.isOwn = shard && ((partition) => Math.abs(partition) % shard.count === shard.place);
    this.index.isShared = shard !== undefined;
  }

  get isBehind(): boolean {
    return this.behind.size > 0;
  }
}

/** One visit of a table, by a writer or by the command. */
export interface Visit {
  /** Its `config.retentionBytesMax` is the limit of this table: see `TableSizes.configFor`. */
  readonly context: MaintenanceContext;
  readonly table: MaintainedTable;
  readonly visits: Visits;
  /** A writer limits the time in which files are rewritten for rows with conditions, so that other tables get their turn. */
  readonly expiringMsMax?: number;
}

const warningIntervalMs = 3_600_000;

/** Warns of a problem that an operator has to correct. Each visit may find it again, so this is limited. */
export function warnRarely(
  { context: { logger }, table, visits: { warned } }: Visit,
  message: string,
  err: Error,
): void {
  if (performance.now() - (warned.get(message) ?? Number.NEGATIVE_INFINITY) < warningIntervalMs) return;
  warned.set(message, performance.now());
  logger.warn({ err, tenant: table.tenant, table: table.name }, message);
}
