// Merges the tables of segments group by group. All have their groups in nearly the same order, so few pages are open.
import { rowsByKey } from '@signaldb/query-kit';
import type { Block, Numbers, Part } from '@signaldb/side-files/summary';
import type { RollUpInfo } from '../run/span-roll-up.ts';
import type { CellTable, SetName, TableShape } from '../run/summary-format.ts';
import type { Grouping } from '../summary/grouping.ts';
import { type Entries, entriesOf } from '../summary/merged-sketch.ts';
import { totalsOf } from '../summary/runs.ts';
import { nextBucket } from '../summary/sketch.ts';
import { type AddPart, TableWriter } from '../summary/table-writer.ts';
import { pagesOf, tablesOf } from '../summary/tables.ts';
import { daySeconds, intervalsPerHour } from './intervals.ts';

/** An open segment. */
export interface MergeInput {
  readonly block: Block<RollUpInfo>;
  /** The hours to keep, from 0 for its base hour. */
  readonly hours: readonly number[];
  /** Its base hour minus that of the result. */
  readonly shift: number;
  read(name: string): Promise<Part>;
}

const pageSizes = { counts: 1 << 15, totals: 1 << 15, powers: 1 << 17, sketch: 1 << 18 };
/** A segment also gets tables by day if it has so many hours and spans. */
const [dailyHoursMin, dailySpansPerGroupMin] = [3, 1000];

/**
 * Writes the tables of a set that all inputs have.
 * @param grouping has a row for each group of each input
 * @param rows see `RollUpInfo.rows`
 */
export async function mergeTables(
  inputs: readonly MergeInput[],
  set: SetName,
  grouping: Grouping,
  rows: readonly number[],
  addPart: AddPart,
): Promise<CellTable[]> {
  const shapes = inputs[0]!.block.info.sets[set]!.tables!.filter(({ seconds }) => seconds !== daySeconds);
  const isLarge =
    rows.length >= dailyHoursMin && rows.reduce((a, b) => a + b) >= dailySpansPerGroupMin * grouping.count;
  const daily = shapes.filter(({ measure, seconds }) => isLarge && seconds === 3600 && measure !== 'totals');
  const tables: CellTable[] = [];
  for (const { measure, seconds } of [...shapes, ...daily.map((shape) => ({ ...shape, seconds: daySeconds }))]) {
    const pages = inputs.map((input) => sourcePages(input, set, { measure, seconds }));
    if (!pages.every((own) => own !== undefined)) continue;
    const writer = new TableWriter(set, { measure, seconds }, pageSizes[measure], addPart);
    await mergeCells(pages.flat(), grouping, writer);
    tables.push(writer.finish());
  }
  return tables;
}

interface SourcePage {
  readonly input: MergeInput;
  readonly name: string;
  readonly groups: number;
  /** The interval in the result for each of its own, or -1. */
  readonly intervals: Int32Array;
}

/** The pages from which a table is merged. A table by day is merged from those by hour. */
function sourcePages(input: MergeInput, set: SetName, { measure, seconds }: TableShape): SourcePage[] | undefined {
  const table = tablesOf(input.block, [set], [measure]).find((one) => one.seconds === Math.min(seconds, 3600));
  if (table === undefined) return undefined;
  const perHour = intervalsPerHour(table.seconds);
  const intervals = new Int32Array(input.block.info.rows.length * perHour).map((_, own) => {
    const moved = input.hours.includes(Math.floor(own / perHour)) ? own + input.shift * perHour : -1;
    return seconds === daySeconds ? Math.min(moved, 1) : moved;
  });
  return pagesOf(table).map(({ cells: name }, i) => ({ input, name, groups: table.pages[i]!, intervals }));
}

async function mergeCells(pages: readonly SourcePage[], grouping: Grouping, writer: TableWriter): Promise<void> {
  const { starts, rows } = rowsByKey(grouping.ofRow, grouping.count + 1);
  const pageOfRow = new Uint32Array(rows.length);
  const firstRows = offsetsOf(Uint32Array.from(pages, ({ groups }) => groups));
  for (const page of pages.keys()) pageOfRow.fill(page, firstRows[page], firstRows[page + 1]);
  const open = new Map<MergeInput, OpenPage>();
  const decoded = new WeakMap<Part, OpenPage>();
  for (let group = 0; group < grouping.count; group++) {
    const cells: Cell[] = [];
    for (let i = starts[group]!; i < starts[group + 1]!; i++) {
      const row = rows[i]!;
      const source = pages[pageOfRow[row]!]!;
      let page = open.get(source.input);
      if (page?.source !== source) {
        const part = await source.input.read(source.name);
        page = decoded.get(part) ?? new OpenPage(source, part);
        decoded.set(part, page);
        open.set(source.input, page);
      }
      page.listCells(row - firstRows[pageOfRow[row]!]!, cells);
    }
    writeCells(cells, writer);
  }
}

function writeCells(cells: Cell[], writer: TableWriter): void {
  if (cells.some((cell, i) => i > 0 && cell.interval < cells[i - 1]!.interval))
    cells.sort((a, b) => a.interval - b.interval);
  for (let i = 0; i < cells.length; i++) {
    const cell = cells[i]!;
    cell.page.addCell(cell, writer);
    if (i + 1 === cells.length || cells[i + 1]!.interval !== cell.interval) writer.endCell(cell.interval);
  }
  writer.endGroup();
}

interface Cell {
  readonly page: OpenPage;
  /** Its interval in the result. */
  readonly interval: number;
  /** Its number in the page, and the range of its entries. */
  readonly cell: number;
  readonly start: number;
  readonly end: number;
}

class OpenPage {
  readonly source: SourcePage;
  readonly #firstCells: Uint32Array;
  readonly #distances: Numbers;
  readonly #counts: Numbers;
  readonly #totals: { readonly sums: Numbers; readonly maxima: Numbers } | undefined;
  readonly #entries: (Entries & { readonly firsts: Uint32Array; readonly furtherOfCell: Numbers }) | undefined;

  constructor(source: SourcePage, part: Part) {
    this.source = source;
    this.#firstCells = offsetsOf(part.numbers('lengths'));
    this.#distances = part.numbers('distances');
    this.#counts = part.numbers('counts');
    if (part.has('sums')) this.#totals = { sums: totalsOf(part, 'sums'), maxima: totalsOf(part, 'maxima') };
    if (!part.has('buckets')) return;
    const firsts = offsetsOf(part.numbers('entriesOfGroup'));
    this.#entries = { firsts, furtherOfCell: part.numbers('furtherOfCell'), ...entriesOf(part) };
  }

  /** Appends the cells of a group that are kept. */
  listCells(group: number, cells: Cell[]): void {
    const entries = this.#entries;
    let start = entries?.firsts[group] ?? 0;
    for (let cell = this.#firstCells[group]!, own = 0; cell < this.#firstCells[group + 1]!; cell++) {
      own += this.#distances[cell]!;
      const interval = this.source.intervals[own]!;
      const end = entries ? start + this.#counts[cell]! - entries.furtherOfCell[cell]! : 0;
      if (interval >= 0) cells.push({ page: this, interval, cell, start, end });
      start = end;
    }
  }

  addCell({ cell, start, end }: Cell, writer: TableWriter): void {
    if (this.#entries === undefined) {
      writer.addSpans(this.#counts[cell]!, this.#totals?.sums[cell] ?? 0, this.#totals?.maxima[cell] ?? 0);
      return;
    }
    const { low, high, further } = this.#entries;
    for (let entry = start, bucket = 0; entry < end; entry++) {
      bucket = nextBucket(bucket, low[entry]! | (high[entry]! << 8));
      writer.addBucket(bucket, 1 + further[entry]!);
    }
  }
}

function offsetsOf(lengths: Numbers): Uint32Array {
  const offsets = new Uint32Array(lengths.length + 1);
  for (let i = 0; i < lengths.length; i++) offsets[i + 1] = offsets[i]! + lengths[i]!;
  return offsets;
}
