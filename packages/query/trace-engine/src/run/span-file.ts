import type { Source } from '@signaldb/query-kit/partial-results';
import { Semaphore } from '@signaldb/runtime/async';
import type { SpanGroup } from './span-group.ts';
import type { SpanSummary } from './summary-format.ts';

/** A file of spans that isn't opened unless its rows are needed. A summary or a cached result may make that unnecessary. */
export interface SpanFile extends Source {
  readonly rows: number;
  /** Whether it is known that each of them is a span that the query sees. */
  readonly showsAllRows?: boolean;
  readonly bytes: number;
  /** The duration of its longest span, if it is known. */
  readonly longestNs?: bigint | undefined;
  /** Undefined if it has none, or if rows were deleted. */
  summary(): Promise<SpanSummary | undefined>;
  /** The file doesn't keep them, so compare them by their keys. */
  groups(): Promise<readonly SpanGroup[]>;
  /** The sorted fingerprints of its groups, by their keys. Undefined if the file has to be opened for that. */
  fingerprints?(): Promise<ReadonlyMap<string, Uint32Array> | undefined>;
  /** For each fingerprint, the keys of the groups that have it. Undefined if reading all fingerprints is as fast. */
  groupsWith?(fingerprints: readonly number[]): Promise<readonly (readonly string[])[] | undefined>;
}

const filesAtOnce = 64;

/** Calls a function for each file, with a limited number of calls at a time. */
export function forFiles<File, T>(files: readonly File[], read: (file: File) => Promise<T>): Promise<T[]> {
  const semaphore = new Semaphore({ atOnce: filesAtOnce });
  return Promise.all(files.map((file) => semaphore.run(() => read(file))));
}

export const groupsOfFiles = async (files: readonly SpanFile[]): Promise<SpanGroup[]> =>
  (await Promise.all(files.map((file) => file.groups()))).flat();

export const rowsOfFiles = (files: readonly SpanFile[]): number => files.reduce((sum, { rows }) => sum + rows, 0);

/** An open group in the shape of a file. */
export const fileOfGroup = (group: SpanGroup): SpanFile => ({
  key: group.key,
  times: group.times,
  rows: group.rows.rows,
  bytes: group.bytes,
  longestNs: group.rows.range('duration_ns')?.max,
  summary: async () => undefined,
  groups: async () => [group],
});

/** The sorted fingerprints of a file's groups, by their keys. */
export async function fingerprintsOfFile(file: SpanFile): Promise<ReadonlyMap<string, Uint32Array>> {
  const ofGroup = async (group: SpanGroup) => [group.key, await group.fingerprints()] as const;
  return (await file.fingerprints?.()) ?? new Map(await Promise.all((await file.groups()).map(ofGroup)));
}
