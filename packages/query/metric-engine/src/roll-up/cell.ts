// A cell describes one hour of one series by real samples. packages/query/metric-engine/docs/metric-roll-ups-format.md has its fields.
// An hour includes its start, and a window includes its end. So a sample at the very start is kept apart from the others.
import { filterSamples, SampleRun, type StoredSeries } from '@signaldb/promql';
import { countUpTo } from '@signaldb/query-kit';
import { hourMs } from '@signaldb/side-files/day-index';
import type { Times } from '../select/point-groups.ts';

/** The bits of the field `flags`. */
export const [startsWithSample, startsStale, hasSamples, endsStale, mixesSenders] = [1, 2, 4, 8, 16];

/** A number that each cell has. */
export interface Field {
  readonly part: string;
  readonly name: string;
  /** It is stored as the difference from this earlier field. Default: from its own value in the previous cell. */
  readonly base: number | undefined;
}

/** All fields, in the order in which they are stored. The constants below are positions in it. */
export const fields: Field[] = [];
const field = (part: string, name: string, base?: number): number => fields.push({ part, name, base }) - 1;

export const flagsField = field('last', 'flags');
export const lastMsField = field('last', 'lastMs');
export const lastField = field('last', 'last');
export const startField = field('last', 'start', lastField);

const tailOf = (part: string, lengthMs: number) => ({
  part,
  lengthMs,
  count: field(part, 'count'),
  firstMs: field(part, 'firstMs'),
  first: field(part, 'first', lastField),
  correction: field(part, 'correction'),
  gapMs: field(part, 'gapMs'),
});

/** The fields about the samples in the last `lengthMs` of the hour. */
export type Tail = ReturnType<typeof tailOf>;

/** The usual windows, and the usual remainders of Grafana's `$__rate_interval`, which is a step plus a scrape interval. */
export const tails: readonly Tail[] = [300, 3600, 15, 30, 60, 120, 600, 900, 1800].map((seconds) =>
  tailOf(`${seconds}s`, 1000 * seconds),
);
export const wholeHour = tails[1]!;
export const lastTwo = tailOf('lastTwo', hourMs);
const allTails = [...tails, lastTwo];

export const sumField = field('totals', 'sum');
export const minField = field('totals', 'min', wholeHour.first);
export const maxField = field('totals', 'max', lastField);
/** The time of the last row, which may be a stale marker or the sample at the start. */
export const endMsField = field('end', 'endMs', lastMsField);

/** For each field, its values by cell. These arrays follow each other in `numbers`. */
export type Cells = readonly Float64Array[] & { readonly numbers: Float64Array };

/** @param capacity should be no multiple of 512, or all fields of a cell compete for one set of the processor's cache */
export function createCells(capacity: number): Cells {
  const numbers = new Float64Array(fields.length * capacity);
  return Object.assign(
    fields.map((_, i) => numbers.subarray(i * capacity, (i + 1) * capacity)),
    { numbers },
  );
}

const run = new SampleRun();

/** Describes the hour from `startMs` on, in a cell whose fields are 0. The series has a row in that hour. */
export function writeCell(cells: Cells, cell: number, stored: StoredSeries, startMs: number): void {
  const { stale } = stored;
  const atStart = countUpTo(stored.timesMs, startMs - 1);
  const atEnd = countUpTo(stored.timesMs, startMs + hourMs - 1) - 1;
  const series = stale ? filterSamples(stored, (i) => stale[i] === 0) : stored;
  const to = countUpTo(series.timesMs, startMs + hourMs - 1);
  let flags = stale?.[atEnd] ? endsStale : 0;
  if (stored.timesMs[atStart] === startMs) flags |= stale?.[atStart] ? startsStale : startsWithSample;
  if (to > 0 && series.timesMs[to - 1]! > startMs) {
    flags |= hasSamples;
    cells[lastMsField]![cell] = series.timesMs[to - 1]! - startMs;
    cells[lastField]![cell] = series.values[to - 1]!;
  }
  // An unused value equals its base, and so takes no space.
  const last = cells[lastField]![cell]!;
  cells[flagsField]![cell] = flags;
  cells[startField]![cell] = flags & startsWithSample ? stored.values[atStart]! : last;
  for (const tail of allTails) {
    const from = countUpTo(series.timesMs, startMs + hourMs - tail.lengthMs);
    cells[tail.first]![cell] = from < to ? series.values[tail === lastTwo ? Math.max(from, to - 2) : from]! : last;
    if (from >= to) continue;
    run.setSamples(series, from, to, tail === lastTwo ? 'lastTwo' : tail === wholeHour ? 'totals' : 'change');
    cells[tail.count]![cell] = run.count;
    cells[tail.firstMs]![cell] = run.firstMs - startMs;
    if (tail === lastTwo) continue;
    cells[tail.correction]![cell] = run.correction;
    cells[tail.gapMs]![cell] = run.gapMs;
    if (tail !== wholeHour) continue;
    cells[sumField]![cell] = run.sum;
    cells[minField]![cell] = run.min;
    cells[maxField]![cell] = run.max;
  }
}

/** The position of the lowest bit in a mask of hours. */
export const firstHourIn = (hours: number): number => 31 - Math.clz32(hours & -hours);

/** The number of bits in a mask of hours. */
export function countHours(hours: number): number {
  const pairs = hours - ((hours >>> 1) & 0x55555555);
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** All hours from the first to the last of a mask. */
export const spanOf = (hours: number): number => hours && 2 ** (32 - Math.clz32(hours)) - (hours & -hours);

/** The times from the first to the last hour of a mask, whose bit 0 is `baseHour`. */
export const timesOfHours = (hours: number, baseHour: number): Times => ({
  startMs: (baseHour + firstHourIn(hours)) * hourMs,
  endMs: (baseHour + 32 - Math.clz32(hours)) * hourMs - 1,
});

/** Has bit `i` if the hour `baseHour + i` is listed. */
export const maskOf = (hours: readonly number[], baseHour: number): number =>
  hours.reduce((mask, hour) => mask | (1 << (hour - baseHour)), 0);
