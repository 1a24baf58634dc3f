import {
  type BoundedRange,
  earliest,
  hull,
  intersection,
  latest,
  overlaps,
  type TimeRange,
  widen,
} from '@signaldb/query-kit/time';
import { type Direction, filesByTime, type Manifest } from '@signaldb/query-kit/walk';
import type { Cache } from '@signaldb/runtime/cache';
import type { RootlessLimits, RootlessTraces } from './rootless-traces.ts';
import { fileOfGroup, groupsOfFiles, type SpanFile } from './span-file.ts';
import type { SpanGroup } from './span-group.ts';
import type { SpanRollUp } from './span-roll-up.ts';
import { extentOfFile, joinRanges } from './times.ts';
import type { TraceLimit } from './trace-limit.ts';

/** Files that are listed only as far as a query gets. */
export interface SpanListing {
  readonly manifests: readonly Manifest<SpanFile>[];
  /** Their files with spans that may be running within some times. */
  runningIn(times: TimeRange): Promise<readonly SpanFile[]>;
}

/** All files of a table, in which the parents that a scan has missed are looked for. */
export interface WholeTable extends RootlessLimits {
  /** Whether a query can afford to look for all its traces in all files. */
  readonly isSmall: boolean;
  /** The files that may have spans of some traces, or all files. Those of open groups are left out. */
  filesWith(ids: readonly string[] | undefined): Promise<readonly SpanFile[]>;
}

/** The spans of a tenant, including those outside the query's times that may belong to its traces. */
export interface SpansOfTenant {
  /** Groups that are already open. */
  readonly groups: readonly SpanGroup[];
  /** They are in addition to `groups`. */
  readonly files?: readonly SpanFile[] | undefined;
  /** Further files. Metrics queries don't use it, because their cache has to know all files. */
  readonly listing?: SpanListing | undefined;
  /** They are in addition to all of these. Only for queries that summaries can serve: see `isSummarized`. */
  readonly rollUps?: readonly SpanRollUp[] | undefined;
  /** How far from a span the rest of its trace is looked for. Default: in all groups and files. */
  readonly lookAroundNs?: bigint | undefined;
  /** Absent if the scan looks everywhere, or isn't meant to. See `withDistantParents`, which sets the next two. */
  readonly wholeTable?: WholeTable | undefined;
  /** Files in which the rest of every trace is looked for. They may be among the others. */
  readonly distant?: readonly SpanFile[] | undefined;
  readonly rootless?: RootlessTraces | undefined;
  /** Leaves out the files that, according to an index, contain none of these trace ids. */
  readonly withTraces?:
    | ((files: readonly SpanFile[], ids: readonly string[]) => Promise<readonly SpanFile[]>)
    | undefined;
  /** Keeps which traces are divided between groups. */
  readonly placesCache?: Cache | undefined;
  /** Limits the spans of a trace that is in several groups. Default: there is no limit. */
  readonly traceLimit?: TraceLimit | undefined;
  /** Default: `defaultWindows`. */
  readonly windowSizes?: typeof defaultWindows | undefined;
}

const defaultWindows = {
  /** The files that a query has open at a time. */
  filesMax: 128,
  /** The rows for which it knows at a time which traces are divided. */
  rowsMax: 4_000_000,
};

export interface WindowOptions {
  /** Default: forward. */
  readonly direction?: Direction;
  /** Whether files are included whose spans started before the times, and may still be running. */
  readonly withLongSpans?: boolean;
  /** Whether neither a file nor the following ones are needed. With this, the first windows are small. */
  readonly isComplete?: (next: SpanFile) => boolean;
}

const [firstWindowFiles, windowGrowth] = [3, 8];
/** Windows also grow by their rows, so a search that has passed many small files doesn't open as many large ones. */
const firstWindowRows = 250_000;
/** A long span may have children in any file of its hours. Only so many of these files are searched. */
const [farFilesMax, farRowsMax] = [256, 32_000_000];
/** Longer ranges come from wrong clocks, so only the times around their ends count. A merged file has up to a day. */
const rangeNsMax = 25n * 3_600_000_000_000n;

/** Lists and opens a tenant's files as a query moves through them. */
export class TenantSpans {
  readonly listed: SpansOfTenant;
  readonly groups: readonly SpanGroup[];
  readonly files: SpanFile[] = [];
  /** `windows` lacks their spans. */
  rollUps: readonly SpanRollUp[];
  readonly traceLimit: TraceLimit | undefined;
  readonly windowSizes: typeof defaultWindows;
  readonly #open: readonly SpanFile[];
  /** Maps the key of a row group to its file, for the `files` that were opened. */
  readonly #filesOfGroups = new Map<string, SpanFile>();

  constructor(listed: SpansOfTenant) {
    this.listed = listed;
    this.groups = listed.groups;
    this.#addFiles(listed.files ?? []);
    this.rollUps = listed.rollUps ?? [];
    this.traceLimit = listed.traceLimit;
    this.windowSizes = listed.windowSizes ?? defaultWindows;
    this.#open = this.groups.map(fileOfGroup);
  }

  /** All that has spans, unless there is a `listing`. */
  get sources(): (SpanGroup | SpanFile | SpanRollUp)[] {
    return [...this.groups, ...this.files, ...this.rollUps, ...(this.listed.distant ?? [])];
  }

  /** Replaces roll-ups by their files, for the rest of the query. */
  async replaceRollUps(replaced: readonly SpanRollUp[]): Promise<void> {
    this.#addFiles((await Promise.all(replaced.map((rollUp) => rollUp.files()))).flat());
    this.rollUps = this.rollUps.filter((rollUp) => !replaced.includes(rollUp));
  }

  #addFiles(files: readonly SpanFile[]): void {
    for (const file of files) this.files.push({ ...file, groups: () => this.#openFile(file) });
  }

  /** Yields the files with spans of some times, a limited number at a time. The first window has the open groups. */
  async *windows(times: TimeRange, options: WindowOptions = {}): AsyncGenerator<readonly SpanFile[]> {
    const { withLongSpans, isComplete } = options;
    const { filesMax } = this.windowSizes;
    let window = this.#open.filter((file) => overlaps(withLongSpans ? extentOfFile(file) : file.times, times));
    let [count, wanted] = [0, isComplete ? firstWindowFiles : filesMax];
    let [rows, rowsWanted] = [0, isComplete ? firstWindowRows : Number.POSITIVE_INFINITY];
    for await (const file of this.#filesByTime(times, options)) {
      if (isComplete?.(file)) break;
      window.push(file);
      rows += file.rows;
      if (++count < Math.min(rows < rowsWanted ? wanted : firstWindowFiles, filesMax)) continue;
      yield window;
      [window, count, wanted] = [[], 0, windowGrowth * wanted];
      rowsWanted = Math.max(rowsWanted, 2 * windowGrowth * rows);
    }
    if (window.length > 0) yield window;
  }

  /** Yields the row groups that may have spans which start within some times, window by window. */
  async *groupsIn(times: TimeRange, options?: WindowOptions): AsyncGenerator<SpanGroup[]> {
    await this.replaceRollUps(this.rollUps.filter((rollUp) => overlaps(rollUp.times, times)));
    for await (const files of this.windows(times, options))
      yield (await groupsOfFiles(files)).filter((group) => overlaps(group.times, times));
  }

  /** Opens a group again that the query has had, unless it came from `listing`. */
  async groupOf(key: string): Promise<SpanGroup | undefined> {
    const file = this.#open.find((open) => open.key === key) ?? this.#filesOfGroups.get(key);
    return (await file?.groups())?.find((group) => group.key === key);
  }

  /** The files and open groups that may have the rest of the traces whose spans start within some ranges. */
  async filesAround(
    ranges: readonly BoundedRange[],
    distanceNs = this.listed.lookAroundNs,
  ): Promise<readonly SpanFile[]> {
    const { lookAroundNs, distant = [] } = this.listed;
    if (lookAroundNs === undefined) return [...(await this.#runningIn({})), ...distant];
    const plausible = ranges.flatMap(({ min, max }) =>
      max - min > rangeNsMax ? [min, max].map((end) => ({ min: end, max: end })) : { min, max },
    );
    const around = joinRanges(plausible, distanceNs!).map((times) => this.#around(times, distanceNs!));
    return [...new Map([...(await Promise.all(around)).flat(), ...distant].map((file) => [file.key, file])).values()];
  }

  /** The open groups, the files from the first of some ranges to the last, and up to `countMax` more on each side. */
  async filesBeside(ranges: readonly TimeRange[], within: TimeRange, countMax: number): Promise<SpanFile[]> {
    const middle = ranges.reduce(hull);
    const walk = async (direction: Direction, times: TimeRange): Promise<SpanFile[]> => {
      const files: SpanFile[] = [];
      let beyond = 0;
      for await (const file of this.#byTime(direction, times)) {
        if (!overlaps(file.times, middle) && ++beyond > countMax) break;
        files.push(file);
      }
      return files;
    };
    const sides = await Promise.all([
      walk('backward', { min: within.min, max: middle.max }),
      walk('forward', { min: middle.max, max: within.max }),
    ]);
    return [...new Map([...this.#open, ...sides.flat()].map((file) => [file.key, file])).values()];
  }

  async #openFile(file: SpanFile): Promise<readonly SpanGroup[]> {
    const groups = await file.groups();
    for (const { key } of groups) this.#filesOfGroups.set(key, file);
    return groups;
  }

  async #around(times: BoundedRange, distanceNs: bigint): Promise<readonly SpanFile[]> {
    const nearTimes = widen(times, distanceNs);
    const running = await this.#runningIn(nearTimes);
    const near = running.filter((file) => overlaps(file.times, nearTimes));
    const long = running.filter((file) => (file.longestNs ?? 0n) > distanceNs && overlaps(extentOfFile(file), times));
    const reach = intersection(long.map(extentOfFile).reduce<TimeRange>(hull, times), widen(times, rangeNsMax));
    const gapOf = ({ times: { min = earliest, max = latest } }: SpanFile) =>
      Number(min > times.max ? min - times.max : times.min - max);
    const farOf = (files: readonly SpanFile[]) =>
      files.filter((file) => !overlaps(file.times, nearTimes)).sort((a, b) => gapOf(a) - gapOf(b));
    const far = [...farOf(running), ...farOf(long.length > 0 ? await this.#runningIn(reach) : [])];
    let rows = 0;
    for (const file of new Map(far.slice(0, farFilesMax).map((one) => [one.key, one])).values()) {
      if (rows < farRowsMax) near.push(file);
      rows += file.rows;
    }
    return near;
  }

  async #runningIn(times: TimeRange, open = this.#open): Promise<readonly SpanFile[]> {
    const known = [...open, ...this.files].filter((file) => overlaps(extentOfFile(file), times));
    return known.concat((await this.listed.listing?.runningIn(times)) ?? []);
  }

  #byTime(direction: Direction, times: TimeRange): AsyncGenerator<SpanFile> {
    // Of files with equal times, the walk takes the last one first.
    const files = this.files.toReversed();
    return filesByTime({ files, manifests: this.listed.listing?.manifests ?? [] }, direction, times);
  }

  async *#filesByTime(
    times: TimeRange,
    { direction = 'forward', withLongSpans }: WindowOptions,
  ): AsyncGenerator<SpanFile> {
    yield* this.#byTime(direction, times);
    if (!withLongSpans || times.min === undefined) return;
    const atStart = await this.#runningIn({ min: times.min, max: times.min }, []);
    yield* atStart.filter((file) => !overlaps(file.times, times));
  }
}
