import type { Properties, TableMetadata } from './table-metadata.ts';

/**
 * States that the table contains all of its rows from a write-ahead log up to this LSN, committed by the log's writer
 * of this epoch.
 */
export interface Mark {
  readonly epoch: number;
  readonly lsn: number;
}

/** Marks by the id of the write-ahead log. */
export type Marks = Readonly<Record<string, Mark>>;

const prefix = 'signaldb.log.';

/**
 * The mark of a write-ahead log in a table, or undefined if there is none. Commits repeat the marks that they move in
 * the summary of their snapshot, which can't be changed later. The table property can be changed by anyone with write
 * access, so it counts only if the snapshot that moved the mark last may have expired. Throws MarkError if the property
 * is needed but invalid.
 */
export function markOf(metadata: TableMetadata, log: string): Mark | undefined {
  const key = prefix + log;
  const { mark: committed, isLast } = markInSnapshots(metadata, key);
  const value = metadata.properties[key];
  if (isLast || value === undefined) return committed;
  const mark = parseMark(value);
  if (mark) return committed && isBefore(mark, committed) ? committed : mark;
  throw new MarkError(`table property ${key} is not {"lsn", "epoch"}: ${String(value).slice(0, 200)}`);
}

/** The write-ahead logs for which a table has a mark, which may be invalid. */
export const markedLogs = ({ properties }: TableMetadata): string[] =>
  Object.keys(properties).flatMap((key) => (key.startsWith(prefix) ? [key.slice(prefix.length)] : []));

/** The write-ahead logs whose marks a snapshot has moved. */
export const logsOfSnapshot = ({ summary }: TableMetadata['snapshots'][number]): string[] =>
  Object.keys(summary ?? {}).flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));

/** All marks of a table. Throws MarkError. */
export function marksOf(metadata: TableMetadata): Record<string, Mark> {
  return Object.fromEntries(markedLogs(metadata).map((log) => [log, markOf(metadata, log)!]));
}

/** The table doesn't reveal how far a write-ahead log was committed. */
export class MarkError extends Error {
  override readonly name = 'MarkError';
}

/** The table properties for marks. */
export function markProperties(marks: Marks): Properties {
  return Object.fromEntries(
    Object.entries(marks).map(([log, { lsn, epoch }]) => [`${prefix}${log}`, JSON.stringify({ lsn, epoch })]),
  );
}

/**
 * The properties that give a table the marks of another one, with whatever else their texts say. Throws MarkError.
 */
export function copiedMarks(metadata: TableMetadata): Properties {
  const copied = Object.entries(marksOf(metadata)).map(([log, mark]) => {
    const text = metadata.properties[prefix + log];
    return sameMark(parseMark(text), mark) ? { [prefix + log]: text! } : markProperties({ [log]: mark });
  });
  return Object.assign({}, ...copied);
}

function parseMark(value: string | undefined): Mark | undefined {
  if (typeof value !== 'string') return undefined;
  try {
    const { lsn, epoch } = JSON.parse(value) as Partial<Mark>;
    const isMark = Number.isSafeInteger(lsn) && Number.isSafeInteger(epoch) && lsn! >= 0 && epoch! >= 0;
    return isMark ? { epoch: epoch!, lsn: lsn! } : undefined;
  } catch {
    return undefined; // not JSON, or null
  }
}

/**
 * The mark according to the last of the remaining snapshots that moved it. A tag can keep a snapshot while later ones
 * expire. If some are missing, one of them may have moved the mark further, and `isLast` is false.
 */
function markInSnapshots(
  { snapshots, 'last-sequence-number': lastSequence }: TableMetadata,
  key: string,
): { readonly mark: Mark | undefined; readonly isLast: boolean } {
  const at = snapshots.findLastIndex(({ summary }) => parseMark(summary?.[key]) !== undefined);
  const found = snapshots[at];
  if (!found) return { mark: undefined, isLast: false };
  const laterCommits = lastSequence - found['sequence-number'];
  return { mark: parseMark(found.summary[key]), isLast: snapshots.length - 1 - at >= laterCommits };
}

const isBefore = (a: Mark, b: Mark): boolean => a.epoch < b.epoch || (a.epoch === b.epoch && a.lsn < b.lsn);

/** Another writer has committed rows of a write-ahead log. They may include the rows of this commit. */
export class MarkMovedError extends Error {
  override readonly name = 'MarkMovedError';
  readonly code = 'MARK_MOVED';
  /** The table's current marks of the requested logs. */
  readonly marks: Marks;

  constructor(table: string, log: string, expected: Mark | undefined, marks: Marks) {
    const show = (mark: Mark | undefined) => (mark ? `LSN ${mark.lsn} of epoch ${mark.epoch}` : 'no mark');
    super(`Table ${table}: the mark of the write-ahead log ${log} is ${show(marks[log])}, expected ${show(expected)}`);
    this.marks = marks;
  }
}

/** Throws MarkMovedError unless the table has the expected marks. */
export function checkMarks(
  table: string,
  metadata: TableMetadata,
  logs: readonly string[],
  expected: Readonly<Record<string, Mark | undefined>>,
): void {
  const found: Marks = Object.fromEntries(
    logs.flatMap((log) => {
      const mark = markOf(metadata, log);
      return mark ? [[log, mark]] : [];
    }),
  );
  for (const log of logs) {
    if (!sameMark(found[log], expected[log])) throw new MarkMovedError(table, log, expected[log], found);
  }
}

export function sameMark(a: Mark | undefined, b: Mark | undefined): boolean {
  return a?.lsn === b?.lsn && a?.epoch === b?.epoch;
}
