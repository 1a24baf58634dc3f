import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import type { SpansOfTenant } from './pipeline-run.ts';
import { groupsOfFiles, type SpanFile } from './span-file.ts';
import type { SpanGroup } from './span-group.ts';
import type { TraceLimit } from './trace-limit.ts';
import type { PlacesInUse, TracePlaces } from './trace-places.ts';

/** The spans of a tenant, some of them in files that aren't open. */
export interface ListedSpans extends SpansOfTenant {
  /** They are in addition to `groups`. */
  readonly files?: readonly SpanFile[] | undefined;
}

/** Opens a tenant's files, and finds where its traces are, when a query first needs that. */
export class TenantSpans {
  readonly groups: readonly SpanGroup[];
  readonly files: readonly SpanFile[];
  readonly traceLimit: TraceLimit | undefined;
  /** The row groups that the query has scanned or taken from the cache, by their keys. */
  readonly collected = new Map<string, SpanGroup>();
  readonly #places: TracePlaces;
  #inUse: Promise<PlacesInUse> | undefined;

  constructor({ groups, files = [], places, traceLimit }: ListedSpans) {
    this.groups = groups;
    this.files = files;
    this.traceLimit = traceLimit;
    this.#places = places;
  }

  /** The row groups that may have spans which start within some times. */
  async groupsIn(times: TimeRange): Promise<SpanGroup[]> {
    const opened = await groupsOfFiles(this.files.filter((file) => overlaps(file.times, times)));
    return [...this.groups, ...opened].filter((group) => overlaps(group.times, times));
  }

  /** @throws TooManyTracesError */
  readonly places = (): Promise<PlacesInUse> => {
    this.#inUse ??= this.groupsIn({}).then((groups) => this.#places.use(groups));
    return this.#inUse;
  };

  /** Dispose of it at the end of the query. */
  async [Symbol.asyncDispose](): Promise<void> {
    (await this.#inUse?.catch(() => undefined))?.release();
  }
}
