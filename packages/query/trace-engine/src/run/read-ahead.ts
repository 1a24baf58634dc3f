import { readAhead } from '@signaldb/query-kit';
import { bytesOfColumns, type SpanGroup } from './span-group.ts';

/** With 30 ms for a request, this keeps a scan supplied with 1 GB or 4,000 groups a second. */
const [aheadBytesMax, aheadGroupsMax] = [32 << 20, 128];

interface GroupsAheadOptions {
  /** The columns that will be read of a group, as far as is known. Undefined if it will be skipped. */
  readonly pathsOf: (group: SpanGroup) => readonly string[] | undefined;
  /** Called when these columns have been fetched. A failure is ignored. */
  readonly onFetched?: (group: SpanGroup, paths: readonly string[]) => unknown;
  /** Lowers the number of groups that are fetched ahead at the moment. */
  readonly groupsMax?: () => number;
  /** Lowers the stored size of their columns, but for the last of them. */
  readonly bytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Yields each group, while the columns of the next ones are fetched into the cache. */
export function groupsAhead(
  groups: readonly SpanGroup[],
  { pathsOf, onFetched, groupsMax = () => aheadGroupsMax, bytesMax = aheadBytesMax, signal }: GroupsAheadOptions,
): AsyncGenerator<[SpanGroup, unknown]> {
  const sizes = new Map<SpanGroup, number>();
  return readAhead(groups, {
    async open(group) {
      const paths = pathsOf(group);
      if (paths === undefined) return;
      sizes.set(group, bytesOfColumns(group, paths));
      // If this fails, the query learns it when it reads the group.
      group.rows
        .read(paths, signal)
        .then(() => onFetched?.(group, paths))
        .catch(() => {});
    },
    aheadMax: (_, openBytes) =>
      Math.min(groupsMax(), openBytes < Math.min(bytesMax, aheadBytesMax) ? aheadGroupsMax : 1),
    bytesOf: (group) => sizes.get(group) ?? 0,
  });
}
