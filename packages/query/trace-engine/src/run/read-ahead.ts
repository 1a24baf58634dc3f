import { readAhead } from '@signaldb/query-kit';
import type { SpanGroup } from './span-group.ts';

const aheadMax = 8;

interface GroupsAheadOptions {
  /** The columns that will be read of a group, as far as is known. Undefined if it will be skipped. */
  readonly pathsOf: (group: SpanGroup) => readonly string[] | undefined;
  /** Their greatest size, but for the last of them. Groups with long texts can have hundreds of MB. Default 128 MiB. */
  readonly bytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Yields each group, while the columns of the next ones are fetched into the cache. */
export const groupsAhead = (
  groups: readonly SpanGroup[],
  { pathsOf, bytesMax = 128 << 20, signal }: GroupsAheadOptions,
) =>
  readAhead(groups, {
    async open(group) {
      const paths = pathsOf(group);
      // If this fails, the query learns it when it reads the group.
      if (paths) group.rows.read(paths, signal).catch(() => {});
    },
    aheadMax: ({ bytes }, openBytes) => (openBytes < bytes + bytesMax ? aheadMax : 0),
    bytesOf: ({ bytes }) => bytes,
    startsSlowly: true,
  });
