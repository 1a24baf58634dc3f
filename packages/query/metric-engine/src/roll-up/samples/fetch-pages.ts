// Fetches the pages that have wanted rows. Neighbouring pages come with one request.
import { readAhead } from '@signaldb/query-kit';
import type { MetricStore } from '../../select/point-groups.ts';
import type { SelectedRows } from '../selected-days.ts';
import { OpenPage, type Page, pagesOf, samplesPart } from './pages.ts';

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

interface PageVisit {
  /** The whole parts of a block that are fetched. */
  readonly needs: (part: string, rows: SelectedRows) => boolean;
  /** The wanted hours of the selected row at a position, among those in which it has cells. */
  readonly hoursOf: (rows: SelectedRows, position: number) => number;
  /** Called while the block has its parts. The result gets each row that has wanted hours. */
  readonly visitorOf: (rows: SelectedRows) => (page: OpenPage, position: number, hours: number) => void;
}

function requestsOf(rows: SelectedRows, { hoursOf }: PageVisit): PageRequest[] {
  const { block, hours, firstCells } = rows;
  const requests: PageRequest[] = [];
  let next = 0;
  for (const page of pagesOf(block)) {
    const positions: number[] = [];
    for (; next < hours.length && firstCells[next]! < page.endCell; next++)
      if (hoursOf(rows, next)) positions.push(next);
    if (positions.length === 0) continue;
    const last = requests.at(-1)?.pages;
    if (last && page.start - last.at(-1)!.end <= gapBytesMax && page.end - last[0]!.start <= requestBytesMax)
      last.push({ ...page, positions });
    else requests.push({ rows, pages: [{ ...page, positions }] });
  }
  return requests;
}

/** Fetches and opens the pages that have wanted rows, in the order of the blocks. */
export async function visitPages(store: MetricStore, blocks: readonly SelectedRows[], visit: PageVisit): Promise<void> {
  const open = ({ rows, pages }: PageRequest) => rows.block.read(samplesPart, pages[0]!.start, pages.at(-1)!.end);
  for (let first = 0; first < blocks.length; first += requestsAheadMax) {
    const some = blocks.slice(first, first + requestsAheadMax);
    await Promise.all(some.map((rows) => rows.block.fetch((part) => visit.needs(part, rows))));
    const visitors = new Map(some.map((rows) => [rows, visit.visitorOf(rows)]));
    const requests = some.flatMap((rows) => requestsOf(rows, visit));
    for (const { block } of some) block.release();
    for await (const [{ rows, pages }, bytes] of readAhead(requests, { open, aheadMax: () => requestsAheadMax }))
      for (const page of pages) {
        const { start } = pages[0]!;
        const opened = new OpenPage(rows.block, page, bytes.subarray(page.start - start, page.end - start));
        for (const position of page.positions) visitors.get(rows)!(opened, position, visit.hoursOf(rows, position));
        await store.slice.pause();
      }
  }
}
