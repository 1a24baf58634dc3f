// The rows of the stored days. Each follows from its number, so the right result of a query can be computed.

export interface Month {
  /** The Unix time, in seconds, at which all data ends. It is a full hour. */
  readonly end: number;
  readonly days: number;
  /** The tiny files of each hour. */
  readonly filesPerHour: Readonly<Record<Signal, number>>;
}

export type Signal = 'traces' | 'logs';

/** Traces or lines at equal distances. Row 0 is the newest, and no row is at a whole millisecond. */
export interface Grid {
  readonly newestUs: number;
  readonly stepUs: number;
  readonly count: number;
}

export const hour = 3600;
export const day = 24 * hour;
export const pods = 200;
export const services = 20;
export const rowsPerTinyFile = 20;
export const sampleSeconds = 300;

export function gridsOf({ end, days, filesPerHour }: Month, signal: Signal): readonly [Grid] {
  const perHour = filesPerHour[signal] * rowsPerTinyFile;
  return [{ newestUs: end * 1e6 - 250, stepUs: (hour * 1e6) / perHour, count: 24 * days * perHour }];
}

export const timeUsOf = ({ newestUs, stepUs }: Grid, row: number): number => newestUs - row * stepUs;
export const podOf = (row: number): number => row % pods;
export const durationUsOf = (row: number): number => 10 + (row % 80);
export const isFailed = (row: number): boolean => row % 97 === 3;
/** Whether a trace has a second span. */
export const hasChild = (row: number): boolean => row % 11 === 0;

/** A bijection of 32-bit numbers that looks random. */
function mix(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x7feb_352d);
  const twice = Math.imul(once ^ (once >>> 15), 0x846c_a68b);
  return twice ^ (twice >>> 16);
}

/** A quarter of a trace's id. */
export const idWordOf = (row: number, word: number): number => mix(1 + 8 * row + word);

export const idOf = (row: number): string =>
  Buffer.from(Int32Array.from([0, 1, 2, 3], (word) => idWordOf(row, word)).buffer).toString('hex');

/** A word that only this line has. */
export const orderOf = (row: number): string => `ord${(2 ** 32 + idWordOf(row, 0)).toString(16)}x`;

export const lineOf = (row: number): string =>
  `${isFailed(row) ? 'payment declined' : 'request served'} order=${orderOf(row)} ms=${row % 700}`;

export const sampleOf = (pod: number, second: number): number => pod + ((second / sampleSeconds) % 1000);

/** Unix times in seconds. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/** The first row in a range, and the one after the last. */
function rowsIn(grid: Grid, { start, end }: Range): readonly [number, number] {
  const firstBefore = (second: number): number =>
    Math.min(grid.count, Math.max(0, Math.ceil((grid.newestUs - second * 1e6) / grid.stepUs)));
  return [firstBefore(end), firstBefore(start)];
}

export function sumOver(grids: readonly Grid[], range: Range, weightOf: (row: number) => number | boolean): number {
  let sum = 0;
  for (const grid of grids) for (let [row, after] = rowsIn(grid, range); row < after; row++) sum += +weightOf(row);
  return sum;
}

/** The newest matching rows of a range. */
export function newest(
  grids: readonly Grid[],
  range: Range,
  limit: number,
  matches: (row: number) => boolean,
): [Grid, number][] {
  const found = grids.flatMap((grid) => {
    const own: [Grid, number][] = [];
    for (let [row, after] = rowsIn(grid, range); row < after && own.length < limit; row++)
      if (matches(row)) own.push([grid, row]);
    return own;
  });
  return found.sort((a, b) => timeUsOf(...b) - timeUsOf(...a)).slice(0, limit);
}
