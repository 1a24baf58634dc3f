// A two-level page table. A series has a root entry for every 256 steps. The entry leads to a directory of 32 pages, and a
// page has the cells of 8 steps. Directories and pages exist only where a step has been used.
const pageBits = 3;
const pageSteps = 1 << pageBits;
const directoryBits = 5;
const directoryPages = 1 << directoryBits;
/** In a root or a directory. Other entries are a position plus 1. */
const absent = 0;

interface StepCellsOptions {
  readonly steps: number;
  /** The numbers in a cell. The first must count what was added to it. */
  readonly width: number;
  /** Told the bytes that the table is about to take in addition. It may throw. */
  readonly onGrow?: (bytes: number) => void;
}

/** Accumulators by series and step, which may be filled in any order. Series are numbered from 0. */
export class StepCells {
  /** The numbers of a cell begin at `cell * width`, and are 0 at first. `cellOf` may replace this array. */
  numbers = new Float64Array(0);
  /** Every cell's number is less than this. */
  count = 0;
  readonly #options: StepCellsOptions;
  readonly #rootsPerSeries: number;
  #roots = new Int32Array(0);
  #directories = new Int32Array(0);
  #directoriesEnd = 0;

  constructor(options: StepCellsOptions) {
    this.#options = options;
    this.#rootsPerSeries = Math.ceil(options.steps / (pageSteps * directoryPages));
  }

  get bytes(): number {
    return this.numbers.byteLength + this.#roots.byteLength + this.#directories.byteLength;
  }

  /** Returns the number of a cell, and creates the cell if necessary. */
  cellOf(series: number, step: number): number {
    if (this.#options.steps === 1) return series < this.count ? series : this.#addSeries(series);
    const root = series * this.#rootsPerSeries + (step >> (pageBits + directoryBits));
    const directory = (root < this.#roots.length && this.#roots[root]) || this.#addDirectory(root);
    const entry = directory - 1 + ((step >> pageBits) & (directoryPages - 1));
    const page = this.#directories[entry] || this.#addPage(entry);
    return page - 1 + (step & (pageSteps - 1));
  }

  /** The steps from this one up to, but not including, the returned one have consecutive cells. */
  static endOfPage(step: number): number {
    return (step | (pageSteps - 1)) + 1;
  }

  /** Visits the cells of a series whose count isn't 0, in the order of their steps. */
  forEach(series: number, visit: (step: number, cell: number) => void): void {
    const { steps, width } = this.#options;
    if (steps === 1 && series < this.count && this.numbers[series * width] !== 0) visit(0, series);
    for (let root = 0; steps > 1 && root < this.#rootsPerSeries; root++) {
      const directory = this.#roots[series * this.#rootsPerSeries + root] ?? absent;
      if (directory === absent) continue;
      let first = root * directoryPages * pageSteps;
      for (let entry = 0; entry < directoryPages && first < steps; entry++, first += pageSteps) {
        const page = this.#directories[directory - 1 + entry]!;
        if (page === absent) continue;
        for (let i = 0; i < pageSteps && first + i < steps; i++)
          if (this.numbers[(page - 1 + i) * width] !== 0) visit(first + i, page - 1 + i);
      }
    }
  }

  /** An instant query needs no table: its cells have the numbers of their series. That saves two cache misses a sample. */
  #addSeries(series: number): number {
    this.count = series + 1;
    this.numbers = this.#withRoom(this.numbers, this.count * this.#options.width, Float64Array);
    return series;
  }

  #addDirectory(root: number): number {
    const directory = this.#directoriesEnd + 1;
    this.#directoriesEnd += Math.min(directoryPages, Math.ceil(this.#options.steps / pageSteps));
    this.#directories = this.#withRoom(this.#directories, this.#directoriesEnd, Int32Array);
    this.#roots = this.#withRoom(this.#roots, root + 1, Int32Array);
    this.#roots[root] = directory;
    return directory;
  }

  #addPage(entry: number): number {
    const page = this.count + 1;
    this.count += Math.min(pageSteps, this.#options.steps);
    this.numbers = this.#withRoom(this.numbers, this.count * this.#options.width, Float64Array);
    this.#directories[entry] = page;
    return page;
  }

  #withRoom<T extends Int32Array | Float64Array>(array: T, length: number, Type: new (length: number) => T): T {
    if (length <= array.length) return array;
    const capacity = Math.max(length, 2 * array.length);
    this.#options.onGrow?.((capacity - array.length) * array.BYTES_PER_ELEMENT);
    const larger = new Type(capacity);
    larger.set(array);
    return larger;
  }
}
