// Adds the packed samples of whole hours to the windows of a walk. Unlike cells, they serve any steps and windows.
import type { Walk } from '@signaldb/promql';
import { readAhead } from '@signaldb/query-kit';
import { hourMs } from '@signaldb/side-files/day-index';
import { mixedSenders } from '../../merge/merge-family.ts';
import type { MetricStore } from '../../select/point-groups.ts';
import { firstHourIn } from '../cell.ts';
import type { Piece } from '../join-cells.ts';
import { isUsedColumn, labelSetsIn } from '../select-rows.ts';
import type { SelectedDay, SelectedRows } from '../selected-days.ts';
import { SampleUnpacker } from './packed-samples.ts';
import { OpenPage, type Page, pagesOf, pagesPart, samplesPart } from './pages.ts';

const requestBytesMax = 2 << 20;
const gapBytesMax = 128 << 10;
const requestsAheadMax = 8;

/** A page, with the positions of its wanted rows among the selected ones. */
type UsedPage = Page & { readonly positions: readonly number[] };

/** Neighbouring pages of a block. */
interface PageRequest {
  readonly rows: SelectedRows;
  readonly pages: UsedPage[];
}

function requestsOf(rows: SelectedRows, wanted: number): PageRequest[] {
  const { block, hours, validHours, firstCells } = rows;
  const requests: PageRequest[] = [];
  let next = 0;
  for (const page of pagesOf(block)) {
    const positions: number[] = [];
    for (; next < hours.length && firstCells[next]! < page.endCell; next++)
      if (hours[next]! & validHours & wanted) positions.push(next);
    if (positions.length === 0) continue;
    const last = requests.at(-1)?.pages;
    if (last && page.start - last.at(-1)!.end <= gapBytesMax && page.end - last[0]!.start <= requestBytesMax)
      last.push({ ...page, positions });
    else requests.push({ rows, pages: [{ ...page, positions }] });
  }
  return requests;
}

/** Reads the pages of one walk. */
export class PageReader {
  readonly #store: MetricStore;
  readonly #walk: Walk;
  readonly #hours: ReadonlyMap<number, unknown>;
  readonly #samples = new SampleUnpacker();

  /** @param hours its keys are the hours to read */
  constructor(store: MetricStore, walk: Walk, hours: ReadonlyMap<number, unknown>) {
    this.#store = store;
    this.#walk = walk;
    this.#hours = hours;
  }

  /** Whether it fetches a whole part of the blocks. */
  readonly needs = (part: string): boolean => part === pagesPart || this.#isUsedColumn(part);
  readonly #isUsedColumn = (part: string): boolean => isUsedColumn(this.#store, this.#walk.usedLabels, part);

  async add({ firstHour, blocks }: SelectedDay, { from, to }: Piece): Promise<void> {
    let wanted = 0;
    for (let hour = from; hour < to; hour++) if (this.#hours.has(firstHour + hour)) wanted |= 1 << hour;
    const used = blocks.filter(({ usedHours }) => usedHours & wanted);
    const open = ({ rows, pages }: PageRequest) => rows.block.read(samplesPart, pages[0]!.start, pages.at(-1)!.end);
    while (used.length > 0) {
      const some = used.splice(0, requestsAheadMax);
      await Promise.all(some.map(({ block }) => block.fetch(this.needs)));
      const adders = new Map(some.map((rows) => [rows, this.#adderOf(rows, firstHour, wanted & rows.validHours)]));
      const requests = some.flatMap((rows) => requestsOf(rows, wanted));
      for (const { block } of some) block.release();
      for await (const [{ rows, pages }, bytes] of readAhead(requests, { open, aheadMax: () => requestsAheadMax }))
        for (const page of pages) {
          const { start } = pages[0]!;
          const opened = new OpenPage(rows.block, page, bytes.subarray(page.start - start, page.end - start));
          for (const position of page.positions) adders.get(rows)!(opened, position);
          await this.#store.slice.pause();
        }
    }
  }

  /** Returns a function that adds the selected row at a position. */
  #adderOf({ block, rows, low, high, hours, firstCells }: SelectedRows, firstHour: number, wanted: number) {
    const walk = this.#walk;
    const { setOf, labelsOf } = labelSetsIn(this.#store, block, rows, this.#isUsedColumn);
    const groups = new Int32Array(rows.length).fill(-1);
    return (page: OpenPage, i: number): void => {
      if (groups[setOf[i]!]! < 0) groups[setOf[i]!] = walk.groupOf(labelsOf(rows[i]!));
      const series = walk.windows.seriesOf(low[i]!, high[i]!, groups[setOf[i]!]!);
      if (series < 0) return;
      for (let left = hours[i]!, cell = firstCells[i]!; left !== 0; left &= left - 1, cell++)
        if (left & -left & wanted)
          this.#samples.add(page.bytes, page.seek(cell), (firstHour + firstHourIn(left)) * hourMs);
      const samples = this.#samples.take();
      walk.windows.addSamples(series, samples, walk);
      if (samples.isMixed) walk.warn(mixedSenders(labelsOf(rows[i]!)));
    };
  }
}
