// The head: all metrics in a writer's memory. It has the uncommitted generations, and as many committed ones as its
// memory allows, which queries read in place of their files.
import { randomBytes } from 'node:crypto';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Generation, type HeadTable, type OpenGeneration, PackedGeneration } from '@signaldb/metric-engine/head';
import { inSlices } from '@signaldb/runtime/scheduler';
import type { SignalTable } from '@signaldb/tables';
import { ByteBudget } from '../pacing/byte-budget.ts';
import { SeriesPressure } from './series-pressure.ts';
import { TableHead } from './table-head.ts';
import { UncommittedPoints } from './uncommitted-points.ts';

/** The points of one hour of a commit. */
export interface CommittedPoints {
  readonly name: string;
  readonly head: TableHead;
  readonly generation: PackedGeneration;
  /** The URIs of the files that have exactly these points. */
  readonly files: readonly string[];
  /** See `FileProjection.revision`. */
  readonly revision: string;
  /** By `performance.now()`. */
  readonly madeMs: number;
  readonly bytes: number;
  usedMs: number;
}

type Points = UncommittedPoints | CommittedPoints;

export interface HeadLimits {
  readonly seriesBytesMax: number;
  readonly uncommittedBytesMax: number;
  readonly committedBytesMax: number;
  /** Whether the process may share its machine, so that it should use less than its limits. */
  readonly isFrugal?: boolean;
}

const hourMs = 3_600_000;
/** By then, compaction has replaced the files of a generation. */
const committedMsMax = 80 * 60_000;
/** Each query lists them, and looks for each series in all of them. */
const committedPerTableMax = 64;
/** How long a query may read a generation after it has last listed or read it. */
const graceMs = 10_000;
const sweepIntervalMs = 60_000;
/** While the series take more than their memory. */
const shortSweepIntervalMs = 2000;
const measureIntervalMs = 400;
/** Rules mostly read generations of this age. */
const recentMs = 5 * 60_000;

/** In a frugal head, the points that wait for a commit take this much: five minutes of scrapes every 15 seconds. */
const [frugalBytesPerSeries, frugalBytesMin] = [512, 24 << 20];

/** The heads of all tables. */
export class Heads {
  /** Memory for uncommitted points. */
  readonly uncommitted: ByteBudget;
  readonly pressure: SeriesPressure;
  readonly #limits: HeadLimits;
  readonly #bootId = randomBytes(4).toString('hex');
  readonly #heads = new Map<string, TableHead>();
  /** All generations that can be read, by name. */
  readonly #named = new Map<string, Points>();
  /** The oldest first. */
  #committed: CommittedPoints[] = [];
  readonly #committedOf = new Map<TableHead, CommittedPoints[]>();
  /** They are only kept for queries that have listed them. */
  readonly #retired = new Set<Points>();
  #sweptMs = performance.now();
  #sweptAllMs = performance.now();
  #measuredMs = 0;
  #last = 0;

  constructor(limits: HeadLimits) {
    this.#limits = limits;
    this.pressure = new SeriesPressure(limits.seriesBytesMax);
    this.uncommitted = new ByteBudget(limits.uncommittedBytesMax);
  }

  get series(): number {
    return [...this.#heads.values()].reduce((sum, { series }) => sum + series.size, 0);
  }

  /** When all points take this much, the largest tables are committed, however young their points are. */
  get commitBytes(): number {
    const half = this.uncommitted.bytesMax / 2;
    return this.#limits.isFrugal ? Math.min(half, Math.max(frugalBytesMin, frugalBytesPerSeries * this.series)) : half;
  }

  get seriesBytes(): number {
    return [...this.#heads.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The memory of the generations that are only kept for queries. */
  get keptBytes(): number {
    return [...this.#committed, ...this.#retired].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Forgets the numberings that a stream won't use again. */
  keepNumberings(stream: AbortSignal, { current, last }: { current: readonly number[]; last: number }): void {
    const kept = new Set(current);
    for (const head of this.#heads.values()) head.keepNumbering(stream, (id) => id > last || kept.has(id));
  }

  of(tenant: string, table: SignalTable): TableHead {
    const key = `${tenant}/${table.name}`;
    const head = this.#heads.get(key) ?? this.#heads.set(key, new TableHead(tenant, table)).get(key)!;
    head.usedMs = performance.now();
    return head;
  }

  /** Starts a generation. */
  open(head: TableHead, sinceWork: number): UncommittedPoints {
    const about = { name: this.#newName(), head, sinceWork };
    const points = new UncommittedPoints(about, this.uncommitted, (released) => this.#retire(released));
    this.#named.set(points.name, points);
    return points;
  }

  /** Keeps the points of an hour, if that is recent. Call it before the commit, so that no query finds only the files. */
  async keep(
    head: TableHead,
    open: OpenGeneration,
    hour: number,
    stored: Pick<CommittedPoints, 'files' | 'revision'>,
  ): Promise<void> {
    if ((hour + 1) * hourMs < Date.now() - committedMsMax) return;
    const generation = await inSlices(PackedGeneration.of(open, hour));
    // If its rows were discarded meanwhile, its ids may belong to other series.
    if (!head.generations.has(open)) return;
    const { bytes } = generation;
    const points = {
      name: this.#newName(),
      head,
      generation,
      ...stored,
      madeMs: performance.now(),
      bytes,
      usedMs: -Infinity,
    };
    head.generations.add(generation);
    this.#named.set(points.name, points);
    this.#committed.push(points);
    const own = [...this.committedOf(head.tenant, head.name), points];
    this.#committedOf.set(head, own);
    if (own.length > committedPerTableMax) this.#evict((one) => one === own[0]);
    this.#evictBytes(this.#committed.reduce((sum, one) => sum + one.bytes, -this.#limits.committedBytesMax));
  }

  /** The committed generations of a table, the oldest first. */
  committedOf(tenant: string, table: string): readonly CommittedPoints[] {
    const head = this.#heads.get(`${tenant}/${table}`);
    return (head && this.#committedOf.get(head)) ?? [];
  }

  /**
   * Finds generations by the names under which they were listed. That of an uncommitted one ends with its number of rows.
   * @throws GrpcError NOT_FOUND
   */
  tablesOf(tenant: string, listedNames: readonly string[]): HeadTable[] {
    const found = new Map<TableHead, Generation[]>();
    for (const listedName of listedNames) {
      const [name, rows] = listedName.split('.');
      const points = this.#named.get(name!);
      if (points?.head.tenant !== tenant)
        throw new GrpcError(
          Status.NOT_FOUND,
          `there is no generation "${name}" in memory any more: list the rows again`,
        );
      points.usedMs = performance.now();
      const own = found.get(points.head) ?? found.set(points.head, []).get(points.head)!;
      own.push('files' in points ? points.generation : points.generation.upTo(Number(rows)));
    }
    return Array.from(found, ([{ series }, own]) => ({
      table: series.table,
      labels: series.labels,
      generations: own.sort((a, b) => a.maxTimeMs - b.maxTimeMs),
    }));
  }

  /** Frees about this much memory of committed generations. Returns how much it has freed. */
  shrink(bytes: number): number {
    const before = this.keptBytes;
    this.#evictBytes(bytes);
    return before - this.keptBytes;
  }

  /** Forgets the committed points of a table, and the series that no others and no stream refer to. */
  async purge(tenant: string, table: string): Promise<void> {
    const head = this.#heads.get(`${tenant}/${table}`);
    this.#evict((points) => points.head === head);
    for (const points of this.#retired) if (points.head === head) this.#delete(points);
    await head?.sweep(true);
  }

  /** Frees what is no longer needed. Call it often. */
  async sweep(now = performance.now()): Promise<void> {
    const { pressure } = this;
    for (const points of this.#retired) if (now - points.usedMs >= graceMs) this.#delete(points);
    if (now - this.#measuredMs >= measureIntervalMs) {
      this.#measuredMs = now;
      pressure.measure(this.#heads.values());
    }
    if (now - this.#sweptMs < shortSweepIntervalMs) return;
    const isAllDue = now - this.#sweptAllMs >= sweepIntervalMs;
    if (!isAllDue && !pressure.state.isShort) return;
    this.#sweptMs = Number.POSITIVE_INFINITY;
    try {
      await (isAllDue ? this.#sweepAll(now) : this.#sweepHeavy());
    } finally {
      this.#sweptMs = performance.now();
    }
  }

  async #sweepHeavy(): Promise<void> {
    for (const head of this.#heads.values()) {
      if (!this.pressure.isHeavy(head.tenant)) continue;
      // The oldest generations have the most series that have ended.
      const [oldest] = this.#committedOf.get(head) ?? [];
      if (oldest) this.#evict((points) => points === oldest);
      await head.sweep();
    }
  }

  async #sweepAll(now: number): Promise<void> {
    this.#sweptAllMs = now;
    this.pressure.observe(now);
    for (const [key, head] of this.#heads) {
      const isAfterFlood = head.bytes > this.#limits.seriesBytesMax / 8 && head.hasMostlyEnded(now);
      const sinceMs = now - (isAfterFlood ? recentMs : committedMsMax);
      const isOld = (points: CommittedPoints) => points.head === head && points.madeMs <= sinceMs;
      if (this.#committedOf.get(head)?.some(isOld)) this.#evict(isOld);
      await head.sweep(this.pressure.state.fullTenants.includes(head.tenant));
      if (head.isUnused && now - head.usedMs > sweepIntervalMs) this.#heads.delete(key);
    }
  }

  #newName(): string {
    return `${this.#bootId}-${++this.#last}`;
  }

  #evictBytes(bytes: number): void {
    let left = bytes;
    this.#evict((points) => {
      if (left <= 0) return false;
      left -= points.bytes;
      return true;
    });
  }

  #evict(isEvicted: (points: CommittedPoints) => boolean): void {
    const evicted = new Set(this.#committed.filter(isEvicted));
    if (evicted.size === 0) return;
    this.#committed = this.#committed.filter((points) => !evicted.has(points));
    for (const points of evicted) {
      const left = this.#committedOf.get(points.head)!.filter((one) => one !== points);
      if (left.length > 0) this.#committedOf.set(points.head, left);
      else this.#committedOf.delete(points.head);
      this.#retire(points);
    }
  }

  #retire(points: Points): void {
    if (performance.now() - points.usedMs >= graceMs) this.#delete(points);
    else this.#retired.add(points);
    let bytes = [...this.#retired].reduce((sum, one) => sum + one.bytes, 0);
    for (const oldest of this.#retired) {
      if (bytes <= this.#limits.uncommittedBytesMax) break;
      bytes -= oldest.bytes;
      this.#delete(oldest);
    }
  }

  #delete(points: Points): void {
    this.#retired.delete(points);
    this.#named.delete(points.name);
    points.head.generations.delete(points.generation);
  }
}
