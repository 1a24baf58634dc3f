// compare() with the hint `sample`, by two-phase sampling. The cohorts are counted in all row groups, and the attributes
// only in some rows of some groups. Each of these rows has the weight of the spans that it stands for.
import type { RowRange } from '@signaldb/columns';
import { and, andNot, type Mask, readAhead, rowsIn, taskOf } from '@signaldb/query-kit';
import { nsPerSecond, overlaps } from '@signaldb/query-kit/time';
import { Semaphore } from '@signaldb/runtime/async';
import type { Compare, SparseSeries, TimeSteps } from '@signaldb/traceql';
import { withPauses } from '../fields/bounded-pattern.ts';
import { collect, startsOfSteps } from '../metrics/collect.ts';
import { fileOfGroup, rowsOfFiles } from '../run/span-file.ts';
import { readSpans, type SpanGroup } from '../run/span-group.ts';
import { TenantSpans } from '../run/tenant-spans.ts';
import { Spans } from '../spans/spans.ts';
import { traceRoots } from '../spans/trace-facts.ts';
import { type BinnedRows, type ByCohort, binRows, byCohort } from './binned-rows.ts';
import { type Counted, SpanComparer } from './compare-spans.ts';
import { CohortCounter, countingLimits } from './count-cohorts.ts';
import { sharesOfSteps, spread } from './spread-counts.ts';
import { type Chosen, chooseUnits, sizesOf } from './strata.ts';

/** The sizes of a sample. */
export const sampleSizes = {
  /** With `sample=true`, files with up to this many rows are counted exactly. */
  exactRowsMax: 200_000,
  /** The row groups of a cohort. Half of one stratum in 32 is 1.6 % of it. */
  strataMin: 32,
  strataMax: 256,
  /** The spans of a cohort. With the least number, the standard error of a share is at most 0.5 points. */
  spansMin: 10_000,
  spansMax: 50_000,
  /** Only a part of a group is read if all parts together have this many spans of each cohort. It has whole pages. */
  part: { spansMin: 16_000, pageRows: 4096, pagesMin: 3 },
  counting: countingLimits,
};

/** Looking further around each group would read the fingerprints of most files. */
const lookAroundNsMax = 60n * nsPerSecond;
/** If no more of a cohort's rows than this lack a root in their group, other groups aren't searched for it. */
const rootlessShareMax = 0.005;
/** If more of a group's rows are wanted, all are taken. */
const thinnedShareMax = 0.5;
const selectedStrataMin = 8;
const groupsAtOnce = 4;
const groupsAhead = 16;
const goldenRatio = (1 + Math.sqrt(5)) / 2;

export interface SampleOptions {
  readonly tenant: TenantSpans;
  readonly steps: TimeSteps;
  /** The least share of the spans to count. With 0, the sample is as small as `sizes` allow. */
  readonly shareMin: number;
  readonly sizes?: typeof sampleSizes;
  /** Called if attributes are left out. */
  readonly onCut: () => void;
  readonly signal?: AbortSignal | undefined;
}

/** How many spans of each cohort a sample has. */
export interface SampledSpans {
  readonly baseline: number;
  readonly selection: number;
}

/** Estimates the series of compare(). Undefined if the spans are so few that all should be counted. @throws QueryError */
export async function sampleCompare(
  compare: Compare,
  options: SampleOptions,
): Promise<{ readonly series: SparseSeries[]; readonly sampled: SampledSpans } | undefined> {
  const { tenant, steps, shareMin, sizes = sampleSizes, signal } = options;
  const times = startsOfSteps(steps);
  const files = [...tenant.groups.map(fileOfGroup), ...tenant.files].filter((file) => overlaps(file.times, times));
  if (shareMin === 0 && rowsOfFiles(files) <= sizes.exactRowsMax) return undefined;
  const cohorts = new CohortCounter(compare, times, signal);
  const counted = await cohorts.count(files, sizes.counting);
  const chosen = chooseUnits(counted, (count) =>
    Math.max(sizes.strataMin, shareMin * counted.length, Math.min(sizes.strataMax, sizes.spansMin / count)),
  );
  const totals = sizesOf(chosen);
  const spansWanted = shareMin > 0 ? sizes.spansMin : sizes.spansMax;
  const shares = byCohort((cohort) => Math.max(shareMin, spansWanted / totals[cohort]));
  const hasAllGroups = [...counted, ...chosen].every(({ weights }) => Math.max(...weights) <= 1);
  const isSmall = rowsOfFiles(files) <= sizes.counting.guessed.groups.rows;
  if (hasAllGroups && isSmall && Math.min(...shares) > thinnedShareMax) return undefined;

  const sample = new Sample(compare, { ...options, cohorts, chosen, totals, shares });
  await sample.count();
  if (sample.isTooThin) return undefined;
  return { series: sample.finish(), sampled: sample.spans };
}

interface SamplePlan extends SampleOptions {
  readonly cohorts: CohortCounter;
  readonly chosen: readonly Chosen<SpanGroup>[];
  readonly totals: ByCohort;
  /** The share of each cohort's spans that is wanted. */
  readonly shares: ByCohort;
}

interface CohortRows {
  readonly rows: ByCohort<Uint32Array>;
  readonly selected: Mask;
}

/** Counts values by stratum in place of by step. In the end, each stratum's counts are spread over its steps. */
class Sample {
  readonly spans = { baseline: 0, selection: 0 };
  readonly #compare: Compare;
  readonly #plan: SamplePlan;
  readonly #comparer: SpanComparer;
  /** The strata in which whole traces had selected spans. */
  readonly #withSelected = new Set<number>();

  constructor(compare: Compare, plan: SamplePlan) {
    const { tenant, steps, chosen, signal } = plan;
    const valueBytesMax = tenant.traceLimit?.sideBytesMax;
    this.#compare = compare;
    this.#plan = plan;
    this.#comparer = new SpanComparer(compare, { steps: { ...steps, count: chosen.length }, valueBytesMax, signal });
  }

  async count(): Promise<void> {
    if (this.#comparer.needsWholeTraces)
      await this.#countInTraces([...this.#plan.chosen.keys()], { spans: true, roots: true });
    else await this.#countInTraces(await this.#countInGroups(), { roots: true });
  }

  /** Groups are chosen without the conditions that need whole traces, so they may miss the few spans that meet these. */
  get isTooThin(): boolean {
    const { chosen } = this.#plan;
    const skipsGroups = chosen.some(({ weights }) => Math.max(...weights) > 1);
    return this.#comparer.needsWholeTraces && skipsGroups && this.#withSelected.size < selectedStrataMin;
  }

  finish(): SparseSeries[] {
    const { chosen, cohorts, steps, onCut } = this.#plan;
    const shares = byCohort((cohort) => chosen.map((one) => sharesOfSteps(one, cohort, cohorts.times[cohort], steps)));
    return this.#comparer.finish(onCut, (counts, cohort) => spread(counts, shares[cohort]!, steps.count));
  }

  /** Returns the strata whose roots are still to be counted, because they are in other groups. */
  async #countInGroups(): Promise<number[]> {
    const { tenant, chosen, cohorts, signal } = this.#plan;
    const { wantsRoots } = this.#comparer;
    const bytesMax = tenant.traceLimit?.sideBytesMax ?? Number.POSITIVE_INFINITY;
    const divided: number[] = [];
    const parts = readAhead(chosen.keys(), {
      open: (stratum) => this.#read(stratum, this.#partOf(stratum)),
      aheadMax: (_, bytes) => (bytes < bytesMax ? groupsAhead : 1),
      bytesOf: (stratum) => chosen[stratum]!.source.bytes,
    });
    for await (let [stratum, spans] of parts) {
      const { source, counts, weights } = chosen[stratum]!;
      let all = await this.#rowsOf(spans, () => cohorts.found(spans));
      const share = spans.rows / source.rows.rows;
      // If a cohort is concentrated in some of the group's rows, the part doesn't represent it.
      if (all.rows.some(({ length }, i) => Math.abs(length - share * counts[i]!) > (share * counts[i]!) / 2)) {
        spans = await this.#read(stratum, undefined);
        all = await this.#rowsOf(spans, () => cohorts.found(spans));
      }
      const rows = this.#pickRows(
        all,
        stratum,
        byCohort((i) => counts[i] * weights[i]),
      )!;
      const isDivided = wantsRoots && lacksRoots(spans, rows);
      if (isDivided) divided.push(stratum);
      await this.#add(spans, rows, { spans: true, roots: !isDivided });
      signal?.throwIfAborted();
    }
    return divided;
  }

  /** The rows to read of a stratum's group. Undefined for all, as in a burst, whose spans may change within a group. */
  #partOf(stratum: number): RowRange | undefined {
    const { chosen, totals, shareMin, sizes: { part } = sampleSizes } = this.#plan;
    const { source, weights } = chosen[stratum]!;
    const share = Math.max(
      ...byCohort((i) => weights[i] && weights[i] * Math.max(shareMin, part.spansMin / totals[i])),
    );
    const pages = Math.floor(source.rows.rows / part.pageRows);
    const wanted = Math.max(part.pagesMin, Math.round(share * pages));
    if (Math.max(...weights) < 2 || wanted > 0.75 * pages) return undefined;
    const first = Math.floor(((stratum * goldenRatio) % 1) * (pages - wanted + 1));
    return { from: first * part.pageRows, to: (first + wanted) * part.pageRows };
  }

  async #read(stratum: number, part: RowRange | undefined): Promise<Spans> {
    const { chosen, signal } = this.#plan;
    const { source } = chosen[stratum]!;
    const paths = this.#comparer.pathsOf(source, { spans: true, roots: this.#comparer.wantsRoots });
    if (part === undefined) return readSpans(source, paths, signal);
    const read = await source.rows.readRows(paths, part.from, part.to, signal);
    const columns = (path: string) => (read.has(path) ? [read.get(path)!] : []);
    return new Spans({ rows: part.to - part.from, times: source.times, epoch: source.times.min, columns });
  }

  /** Each group has a scan of its own, because the spans of collected traces don't tell their stratum. */
  async #countInTraces(strata: readonly number[], what: Counted): Promise<void> {
    const { listed } = this.#plan.tenant;
    const isFar = listed.lookAroundNs !== undefined && listed.lookAroundNs > lookAroundNsMax;
    const tenant = isFar ? new TenantSpans({ ...listed, lookAroundNs: lookAroundNsMax }) : this.#plan.tenant;
    const scan = (stratum: number) =>
      collect(
        this.#compare,
        {
          needsWholeTraces: true,
          paths: (group) => this.#comparer.pathsOf(group, what),
          add: async (spans, mask) => {
            const { cohorts, chosen } = this.#plan;
            const all = await this.#rowsOf(spans, () => cohorts.inRange(spans, mask));
            if (all.rows[1].length > 0) this.#withSelected.add(stratum);
            const rows = this.#pickRows(
              all,
              stratum,
              byCohort((i) => all.rows[i].length * chosen[stratum]!.weights[i]),
            );
            if (rows) await this.#add(spans, rows, what);
          },
        },
        { tenants: [{ tenant, windows: () => [[this.#plan.chosen[stratum]!.source]] }], signal: this.#plan.signal },
      );
    // Traces with all their columns may take the query's whole memory.
    if (what.spans) for (const stratum of strata) await scan(stratum);
    else {
      const semaphore = new Semaphore({ atOnce: groupsAtOnce });
      await Promise.all(strata.map((stratum) => semaphore.run(() => scan(stratum))));
    }
  }

  #add(spans: Spans, rows: BinnedRows, what: Counted): Promise<void> {
    if (what.spans) {
      this.spans.baseline += rows.sizes[0]!;
      this.spans.selection += rows.sizes[1]!;
    }
    return this.#comparer.count(spans, rows, what);
  }

  #rowsOf(spans: Spans, find: () => Mask): Promise<CohortRows> {
    const { cohorts, signal } = this.#plan;
    return withPauses(taskOf(signal), () => {
      const found = find();
      const selected = and(cohorts.selected(spans, this.#compare.selection), found);
      return { rows: [rowsIn(andNot(found, selected)), rowsIn(selected)], selected };
    });
  }

  /** @param sizes how many spans all rows of each cohort stand for */
  #pickRows({ rows: all, selected }: CohortRows, stratum: number, sizes: ByCohort): BinnedRows | undefined {
    const { chosen, shares } = this.#plan;
    const planned = sizesOf([chosen[stratum]!]);
    const picked = byCohort((i) => thin(all[i], planned[i] && Math.ceil(planned[i] * shares[i]), stratum));
    const rows = new Uint32Array(picked[0].length + picked[1].length);
    if (rows.length === 0) return undefined;
    rows.set(picked[0]);
    rows.set(picked[1], picked[0].length);
    const ofRows = byCohort((i) => picked[i].length && sizes[i] / picked[i].length);
    return binRows({ rows: rows.sort(), steps: new Uint32Array(rows.length).fill(stratum) }, selected, ofRows);
  }
}

/** Takes one row from each of `count` equal parts. Its place is pseudo-random, because spans come in repeating patterns. */
function thin(rows: Uint32Array, count: number, seed: number): Uint32Array {
  if (count > thinnedShareMax * rows.length) return rows;
  const picked = new Uint32Array(count);
  for (let i = 0, state = seed, from = 0; i < count; i++) {
    const to = Math.floor(((i + 1) * rows.length) / count);
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    picked[i] = rows[from + Math.floor(((state >>> 0) / 2 ** 32) * (to - from))]!;
    from = to;
  }
  return picked;
}

function lacksRoots(spans: Spans, { mask, bins, sizes }: BinnedRows): boolean {
  const roots = traceRoots(spans);
  const { ofRow } = spans.traces;
  const rootless = [0, 0];
  for (const row of rowsIn(mask)) if (roots[ofRow[row]!]! < 0) rootless[bins[row]!]!++;
  return rootless.some((count, cohort) => count > rootlessShareMax * sizes[cohort]!);
}
