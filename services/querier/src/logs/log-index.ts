// Uses the day index of a table of logs: takes counts from its roll-ups, and leaves out the files that lack a query's
// streams or ids. packages/query/log-engine/docs/logql-engine.md#long-ranges has the reasons.
import {
  findIds,
  hoursWithoutLines,
  idSearchOf,
  type LogRollUp,
  type Plan,
  type RollUpInfo,
  type RollUpReader,
  readIdDirectory,
  type WindowRequest,
} from '@signaldb/log-engine';
import { logCountsKind, logIdsKind } from '@signaldb/log-engine/roll-up-kinds';
import type { Source } from '@signaldb/query-kit/partial-results';
import { type BoundedRange, earliest, latest, nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { hourMs, type RollUpKind } from '@signaldb/side-files/day-index';
import pMap, { pMapIterable } from 'p-map';
import { hourNs, timesOfHours } from '../index/hours.ts';
import { type RollUpOptions, type RuledOut, ScanPlan } from '../index/scan-plan.ts';
import type { MatchingSegment } from '../index/segments.ts';
import { sourceOf } from '../row-groups/row-groups.ts';
import type { ScanContext, TenantTables } from '../row-groups/scan-tables.ts';
import { filesIn, type LazyFiles } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

const atOnce = { concurrency: 48 };
/** A search for an id asks maintenance for the segments of ids if they would spare it about this many rows. */
const unindexedRowsMin = 50_000_000;
const fileBytes = 160;

/** In a shorter range, the index's requests would cost more than they save. */
export const isLongRange = ({ min = earliest, max = latest }: TimeRange): boolean => max - min >= 2n * hourNs;

/** The day index of one tenant's logs, for one query. */
export class LogIndex {
  readonly table: TableSnapshot;
  readonly #context: ScanContext;
  readonly #logs: TenantTables;
  readonly #scan: ScanPlan;
  readonly #hasTenantLabel: boolean;

  constructor(context: ScanContext, logs: TenantTables, { hasTenantLabel = false } = {}) {
    this.table = logs.tables.get('logs')!;
    this.#context = context;
    this.#logs = logs;
    this.#scan = new ScanPlan(context, this.table);
    this.#hasTenantLabel = hasTenantLabel;
  }

  /** The rows of some times, for cached results. An hour's roll-up stands for its files, so their manifests aren't read. */
  async sourcesIn(times: TimeRange): Promise<Source[]> {
    const segments = isLongRange(times) ? await this.#scan.rollUps(logCountsKind, { times }) : [];
    const ofHours = segments.flatMap(({ key, hours }) =>
      hours.map((hour) => ({ key: `${key} ${hour}`, times: timesOfHours(hour) })),
    );
    return [...ofHours, ...(await filesIn(this.#scan.rest(segments), times)).map(sourceOf)];
  }

  /** Passes the roll-ups to a query that takes them. Returns the other files, except those without its streams or ids. */
  async filesToOpen({ times, plan, rollUps }: Omit<WindowRequest, 'direction'>): Promise<LazyFiles> {
    if (!isLongRange(times)) return this.table;
    const { used = [], isComplete = false } = rollUps ? await this.#addRollUps(rollUps, times) : {};
    if (isComplete) return this.#scan.rest(used);
    return this.#scan.rest(used, await Promise.all([this.#skipByStreams(plan, times), this.#skipByIds(plan, times)]));
  }

  /** Returns the segments that the query has added, and whether it has used all roll-ups. */
  async #addRollUps(reader: RollUpReader, times: BoundedRange) {
    let dividedHours = 0;
    function isWanted(hour: number): boolean {
      const isWhole = reader.isWanted(hour);
      if (!isWhole) dividedHours++;
      return isWhole;
    }
    const segments = await this.#find(logCountsKind, times, { isWanted });
    const open = async (segment: MatchingSegment) => {
      const rollUp = await this.#open(segment);
      return { segment, add: rollUp && (await reader.open(rollUp)) };
    };
    const used: MatchingSegment[] = [];
    for await (const { segment, add } of pMapIterable(segments.toReversed(), open, atOnce))
      if (await add?.()) used.push(segment);
    // The range's ends divide two hours.
    return { used, isComplete: used.length === segments.length && dividedHours <= 2 };
  }

  async #skipByStreams(plan: Plan, times: BoundedRange): Promise<RuledOut> {
    if (plan.conditions.length === 0 && !this.#logs.policy) return { hours: [] };
    const emptyHoursOf = async (segment: MatchingSegment) => {
      const rollUp = await this.#open(segment);
      return rollUp ? hoursWithoutLines(rollUp, plan) : [];
    };
    return { hours: (await pMap(await this.#find(logCountsKind, times), emptyHoursOf, atOnce)).flat() };
  }

  async #skipByIds(plan: Plan, times: BoundedRange): Promise<RuledOut> {
    const search = idSearchOf(plan);
    const { tenant } = this.#logs;
    // No file has the tenant's label, whose value may be what the query looks for.
    if (!search || (this.#hasTenantLabel && /[a-z0-9-]{16}/i.test(tenant))) return { hours: [] };
    const hits: BoundedRange[] = [];
    const accepts = async ({ get, read, baseHour }: MatchingSegment): Promise<boolean> => {
      const directory = await get('files', readIdDirectory, ({ size }) => fileBytes * size.files);
      const found = directory && (await read((range) => findIds(range, directory, search)));
      for (const min of found?.map((ms) => BigInt(baseHour * hourMs + ms) * nsPerMs) ?? [])
        hits.push({ min, max: min + nsPerMs - 1n });
      return found !== undefined;
    };
    const segments = await this.#find(logIdsKind, times, { accepts });
    const { metadata } = this.table;
    if (metadata && rowsIn(this.#scan.rest(segments), times) >= unindexedRowsMin) {
      const missing = { projection: { metadata }, times: { max: times.min } };
      this.#context.sideFiles.noteMissing(missing, { tenant, table: 'logs', name: logIdsKind.wantedAs });
    }
    return { hours: segments.flatMap(({ hours }) => hours), hits };
  }

  /** The hours at a range's ends count too. A file that the listing lacks has no rows that the query needs. */
  #find(kind: RollUpKind, { min, max }: BoundedRange, options?: Omit<RollUpOptions, 'times'>) {
    const times = { min: min - (min % hourNs), max: max - (max % hourNs) + hourNs - 1n };
    return this.#scan.rollUps(kind, { ...options, times });
  }

  async #open({ key, baseHour, hours, summary: open }: MatchingSegment): Promise<LogRollUp | undefined> {
    const summary = await open<RollUpInfo>();
    const { tenant, policy } = this.#logs;
    return summary && { key, baseHour, hours, summary, policy, tenant: this.#hasTenantLabel ? tenant : undefined };
  }
}

/** An estimate that takes a manifest's rows to be spread evenly over its times. */
function rowsIn({ manifests }: LazyFiles, range: BoundedRange): number {
  return manifests.reduce((sum, { rows, times: { min = earliest, max = latest } }) => {
    const sharedNs = (max < range.max ? max : range.max) - (min > range.min ? min : range.min) + 1n;
    return sum + (rows * Math.max(0, Number(sharedNs))) / Number(max - min + 1n);
  }, 0);
}
