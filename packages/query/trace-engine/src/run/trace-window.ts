import { type GroupTraces, tracesOfIds } from '../spans/group-traces.ts';
import { findSharedTraces, type SharedTraces } from './shared-traces.ts';
import { rowsOfFiles, type SpanFile } from './span-file.ts';
import type { SpanGroup } from './span-group.ts';
import type { TenantSpans } from './tenant-spans.ts';
import { lookUpTraces, openPlaces, type TracePlaces } from './trace-places.ts';

/** Looking up so many traces in the index costs less than reading the fingerprints of the files around a window. */
const lookUpsMax = 64;

/** Consecutive row groups of a scan, with their traces that have to be collected from several groups. */
export class TraceWindow {
  readonly #tenant: TenantSpans;
  readonly #groups: readonly SpanGroup[];
  readonly #keys: ReadonlySet<string>;
  readonly #signal: AbortSignal | undefined;
  #around: Promise<readonly SpanFile[]> | undefined;
  #shared: Promise<SharedTraces> | undefined;
  /** The ids of all traces that were deferred. */
  readonly #seen = new Set<string>();
  /** Those that haven't been taken yet, by whether they were deferred before or after the shared traces were known. */
  #deferred = { unplaced: [] as string[], shared: [] as string[] };

  constructor(tenant: TenantSpans, groups: readonly SpanGroup[], signal: AbortSignal | undefined) {
    this.#tenant = tenant;
    this.#groups = groups;
    this.#keys = new Set(groups.map(({ key }) => key));
    this.#signal = signal;
  }

  /** The window that begins with one of some groups. */
  static from(first: SpanGroup, groups: readonly SpanGroup[], tenant: TenantSpans, signal?: AbortSignal): TraceWindow {
    const from = groups.indexOf(first);
    let to = from;
    for (let rows = 0; to < groups.length && rows < tenant.windowSizes.rowsMax; to++) rows += groups[to]!.rows.rows;
    return new TraceWindow(tenant, groups.slice(from, to), signal);
  }

  has({ key }: SpanGroup): boolean {
    return this.#keys.has(key);
  }

  /** The fingerprints of the traces of one of the groups that may have spans in another group. */
  async sharedIn(group: SpanGroup): Promise<Uint32Array> {
    const options = { cache: this.#tenant.listed.placesCache, signal: this.#signal };
    this.#shared ??= this.#filesAround().then((files) => findSharedTraces(this.#groups, files, options));
    return (await this.#shared).sharedIn(group);
  }

  /** How many more traces should be deferred without asking whether they are shared. */
  async lookUpsLeft(): Promise<number> {
    const { listed, windowSizes } = this.#tenant;
    if (this.#shared || !listed.withTraces) return 0;
    return rowsOfFiles(await this.#filesAround()) > 2 * windowSizes.rowsMax ? lookUpsMax - this.#seen.size : 0;
  }

  /** Notes traces for `takeDeferred`, each of them once. */
  defer(traces: GroupTraces, numbers: Iterable<number>): void {
    for (const trace of numbers) {
      const id = traces.id(trace);
      if (!this.#seen.has(id)) this.#deferred[this.#shared ? 'shared' : 'unplaced'].push(id);
      this.#seen.add(id);
    }
  }

  get deferredCount(): number {
    return this.#deferred.unplaced.length + this.#deferred.shared.length;
  }

  /** The traces that were deferred since the last call, and where they are. */
  async takeDeferred(): Promise<{ readonly traces: GroupTraces; readonly places: TracePlaces }> {
    const { unplaced, shared } = this.#deferred;
    this.#deferred = { unplaced: [], shared: [] };
    const traces = tracesOfIds([...shared, ...unplaced]);
    const known = await this.#shared;
    const ofShared = [...traces.fingerprints.subarray(0, shared.length)].flatMap((one) => known!.placesOf(one));
    const ofOthers =
      unplaced.length > 0 ? await lookUpTraces(this.#tenant, await this.#filesAround(), unplaced, this.#signal) : [];
    return { traces, places: await openPlaces([...ofShared, ...ofOthers]) };
  }

  #filesAround(): Promise<readonly SpanFile[]> {
    this.#around ??= this.#tenant.filesAround(this.#groups.map(({ times }) => times));
    return this.#around;
  }
}
