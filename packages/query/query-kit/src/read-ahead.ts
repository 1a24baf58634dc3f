import type { RowGroup } from '@signaldb/columns';

/** The greatest number of groups that are read ahead. */
const aheadMax = 8;

/** A row group with its approximate size in storage or memory. */
interface SizedGroup {
  readonly rows: RowGroup;
  readonly bytes: number;
}

interface ReadAheadOptions<Group> {
  /** In the order in which they are needed. */
  readonly groups: readonly Group[];
  /** The columns of a group that are needed. */
  readonly paths: (group: Group) => readonly string[];
  /** Whether a group will be read, as far as is known. */
  readonly isNeeded: (group: Group) => boolean;
  /** Their greatest size, but for the last of them. Groups with long texts can have hundreds of MB. Default 128 MiB. */
  readonly bytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns a function that is called for each group that is needed, with its number. It starts to read the next ones, so
 * that requests to the object store overlap. Many searches find enough in the first group, so the number of groups that
 * are read ahead grows from 0.
 */
export function readAhead<Group extends SizedGroup>({
  groups,
  paths,
  isNeeded,
  bytesMax = 128 << 20,
  signal,
}: ReadAheadOptions<Group>): (current: number) => void {
  let next = 0;
  return (current) => {
    next = Math.max(next, current + 1);
    const end = Math.min(groups.length, current + 1 + Math.min(aheadMax, current));
    let ahead = groups.slice(current + 1, next).reduce((sum, { bytes }) => sum + bytes, 0);
    for (; next < end && ahead < bytesMax; next++) {
      const group = groups[next]!;
      if (!isNeeded(group)) continue;
      ahead += group.bytes;
      // If this fails, the query learns it when it reads the group.
      group.rows.read(paths(group), signal).catch(() => {});
    }
  };
}
