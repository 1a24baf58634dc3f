// A reader's place in the history of a table, and which files lie between two places.
import { ancestors, currentSnapshot, type Snapshot, type TableMetadata } from '@signaldb/iceberg';
import { PermanentError } from '@signaldb/pipeline';
import { noNewRowsSummary, orderedFilesMax, type TablePart } from '@signaldb/protocol';
import { isKeyedTable } from '@signaldb/tables';

/** Everything up to a snapshot has been read. */
export interface TablePosition {
  readonly table: string;
  /** Empty if the table didn't exist. */
  readonly uuid: string;
  /** Empty if the table had none. */
  readonly snapshot: string;
  readonly sequence: number;
  /** Only while the rows that the table had at the start are read: how many files of the snapshot are done. */
  readonly filesDone?: number;
}

function positionAt(table: string, metadata: TableMetadata | undefined, snapshot?: Snapshot): TablePosition {
  const { 'snapshot-id': id = '', 'sequence-number': sequence = 0 } = snapshot ?? {};
  return { table, uuid: metadata?.['table-uuid'] ?? '', snapshot: String(id), sequence };
}

/** The position before all rows that the table has now, or after them. */
export function firstPosition(
  table: string,
  metadata: TableMetadata | undefined,
  from: 'beginning' | 'now',
): TablePosition {
  const snapshot = metadata && currentSnapshot(metadata);
  return { ...positionAt(table, metadata, snapshot), ...(snapshot && from === 'beginning' && { filesDone: 0 }) };
}

/** What a reader does with a commit whose added files may have both old and new rows. */
export const rewriteRules = ['fail', 'skip', 'read'] as const;
export type RewriteRule = (typeof rewriteRules)[number];

/**
 * What the added files of a commit have. Compaction and erasure add only old rows. A commit to a primary-key table is an
 * `overwrite` that removes no file. Other engines rewrite files with new, changed and old rows together.
 */
function addedRowsOf({ summary }: Snapshot): 'new' | 'none' | 'mixed' {
  if (summary.operation === 'append') return 'new';
  if (summary.operation === 'replace' || summary[noNewRowsSummary]) return 'none';
  if (Number(summary['added-data-files']) > 0) return Number(summary['deleted-data-files']) > 0 ? 'mixed' : 'new';
  // The counts are optional.
  const hasCounts = Object.keys(summary).some((name) => /^(added|deleted|removed|total)-\w+-files$/.test(name));
  return hasCounts || summary.operation === 'delete' ? 'none' : 'mixed';
}

function addsRows(snapshot: Snapshot, rewrites: RewriteRule): boolean {
  const added = addedRowsOf(snapshot);
  return added === 'new' || (added === 'mixed' && rewrites !== 'skip');
}

const replacesRows = (snapshot: Snapshot): boolean =>
  addedRowsOf(snapshot) === 'mixed' || Number(snapshot.summary['added-delete-files']) > 0;

export const replacedRowsProblem = (table: string, rollup: string): string =>
  `rows of the table ${table} replace earlier ones, and the rollup "${rollup}" would count both. Use a view with GROUP BY instead, or read a table that only gets new rows, such as the input of another rollup`;

function rewritten({ table }: TablePosition, snapshot: Snapshot): PermanentError {
  return new PermanentError(
    `another engine has rewritten files of the table ${table} in the snapshot ${snapshot['snapshot-id']}, so its new rows can't be told from the old ones. Set config.rewrites to "read" to get all rows of these files, or to "skip" to get none, and run the pipeline again`,
  );
}

function lost(position: TablePosition, what: string): PermanentError {
  return new PermanentError(
    `the table ${position.table} ${what}, so its new rows can't be told from the old ones. "signaldb pipelines reset" starts the pipeline anew`,
  );
}

/** The snapshots after a position, oldest first. @throws PermanentError if some of them are gone */
function snapshotsAfter(position: TablePosition, metadata: TableMetadata): Snapshot[] {
  if (metadata['table-uuid'] !== position.uuid) throw lost(position, 'was dropped and created again');
  const current = metadata['current-snapshot-id'] ?? undefined;
  if (String(currentSnapshot(metadata)?.['snapshot-id'] ?? '') === position.snapshot) return [];
  const found: Snapshot[] = [];
  for (const snapshot of current === undefined ? [] : ancestors(metadata, current)) {
    found.push(snapshot);
    if (String(snapshot['parent-snapshot-id'] ?? '') === position.snapshot) return found.reverse();
  }
  throw lost(
    position,
    'was rolled back, or has lost snapshots that the pipeline had not read (see writer.snapshotsHeldMax)',
  );
}

function snapshotAt(position: TablePosition, metadata: TableMetadata): Snapshot {
  const found = metadata.snapshots.find((snapshot) => String(snapshot['snapshot-id']) === position.snapshot);
  if (!found) throw lost(position, 'has lost the snapshot that the pipeline was reading (see writer.snapshotsHeldMax)');
  return found;
}

/** Wide rows count several times, so that the size of a round is limited too. */
const weightOf = (rows: string | undefined, bytes = '0'): number => Math.max(Number(rows), Number(bytes) / 16);

interface RoundLimits {
  readonly rowsMax: number;
  /** Later snapshots wait. */
  readonly untilMs: number;
  readonly rewrites: RewriteRule;
  /** The id of a rollup that adds the rows up, and so can't take a row that replaces another. */
  readonly rollup?: string | undefined;
}

/** The end of a round of about `rowsMax` rows. Rounds consist of whole files. @throws PermanentError */
export function nextPosition(
  from: TablePosition,
  metadata: TableMetadata,
  { rowsMax, untilMs, rewrites, rollup }: RoundLimits,
): TablePosition {
  const { filesDone, ...whole } = from;
  if (filesDone !== undefined) {
    const { summary } = snapshotAt(from, metadata);
    const files = Number(summary['total-data-files']);
    const fitting = Math.floor((rowsMax * files) / weightOf(summary['total-records'], summary['total-files-size']));
    const end = filesDone + Math.min(orderedFilesMax, Math.max(1, fitting));
    // Other engines may leave the totals out.
    return end < files ? { ...whole, filesDone: end } : whole;
  }
  let last: Snapshot | undefined;
  let [rows, files] = [0, 0];
  for (const snapshot of snapshotsAfter(from, metadata)) {
    const { summary } = snapshot;
    if (rewrites === 'fail' && addedRowsOf(snapshot) === 'mixed') {
      if (last) break;
      throw rewritten(from, snapshot);
    }
    if (rollup !== undefined && replacesRows(snapshot) && addsRows(snapshot, rewrites)) {
      if (last) break;
      throw new PermanentError(replacedRowsProblem(from.table, rollup));
    }
    if (addsRows(snapshot, rewrites)) {
      // The round would have a replaced row and its replacement, and files with deletes are read in no certain order.
      if (last && !addsRows(last, rewrites) && files > 0 && isKeyedTable(metadata.properties)) break;
      rows += weightOf(summary['added-records'], summary['added-files-size']) || 0;
      files += Number(summary['added-data-files']) || 1;
    }
    if (snapshot['timestamp-ms'] > untilMs || (last && (rows > rowsMax || files > orderedFilesMax))) break;
    last = snapshot;
  }
  return last ? positionAt(from.table, metadata, last) : from;
}

/** The files between two positions. Undefined if there are none. */
export function partBetween(
  from: TablePosition,
  to: TablePosition,
  metadata: TableMetadata,
  rewrites: RewriteRule,
): TablePart | undefined {
  const table = { table: from.table, tableUuid: from.uuid };
  if (from.filesDone !== undefined) {
    snapshotAt(from, metadata);
    return {
      ...table,
      snapshots: [{ id: from.snapshot, afterSequence: -1 }],
      firstFile: from.filesDone,
      endFile: to.filesDone,
    };
  }
  const snapshots: { id: string; afterSequence: number }[] = [];
  let afterSequence = from.sequence;
  for (const snapshot of snapshotsAfter(from, metadata).filter((one) => one['sequence-number'] <= to.sequence)) {
    // The last snapshot of an unbroken run of additions lists the files of all of them.
    if (!addsRows(snapshot, rewrites)) afterSequence = snapshot['sequence-number'];
    else if (snapshots.at(-1)?.afterSequence === afterSequence) snapshots.at(-1)!.id = String(snapshot['snapshot-id']);
    else snapshots.push({ id: String(snapshot['snapshot-id']), afterSequence });
  }
  return snapshots.length > 0 ? { ...table, snapshots } : undefined;
}

/** The age of the oldest commit with rows after a position, in seconds. */
export function lagOf(position: TablePosition, metadata: TableMetadata | undefined, nowMs: number): number {
  const after = position.filesDone === undefined ? position.sequence : position.sequence - 1;
  const oldest = metadata?.snapshots.find(
    (snapshot) =>
      snapshot['sequence-number'] > after && (position.filesDone !== undefined || addedRowsOf(snapshot) !== 'none'),
  );
  return oldest ? Math.max(0.001, (nowMs - oldest['timestamp-ms']) / 1000) : 0;
}
