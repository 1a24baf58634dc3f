import type { Source } from '@signaldb/query-kit/partial-results';
import { Turns } from '@signaldb/runtime/async';
import type { SpanGroup } from './span-group.ts';
import type { SpanSummary } from './summary-format.ts';

/** A file of spans that isn't opened unless its rows are needed. A summary or a cached result may make that unnecessary. */
export interface SpanFile extends Source {
  readonly rows: number;
  readonly bytes: number;
  /** Undefined if it has none, or if rows were deleted. */
  summary(): Promise<SpanSummary | undefined>;
  /** Returns the same objects each time. */
  groups(): Promise<readonly SpanGroup[]>;
}

/** An object store has as many connections. */
const requestsAtOnce = 32;

export async function summariesOf(files: readonly SpanFile[]): Promise<(SpanSummary | undefined)[]> {
  const turns = new Turns({ atOnce: requestsAtOnce });
  return Promise.all(files.map((file) => turns.run(() => file.summary())));
}

export const groupsOfFiles = async (files: readonly SpanFile[]): Promise<SpanGroup[]> =>
  (await Promise.all(files.map((file) => file.groups()))).flat();
