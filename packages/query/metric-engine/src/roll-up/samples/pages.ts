// The packed samples of a block are compressed in pages of whole rows, so that a query fetches only those of its series.
import { withCapacity } from '@signaldb/hash';
import type { PartInput } from '@signaldb/side-files/summary';
import { compress } from '../../series-index/frames.ts';
import { countHours, spanOf } from '../cell.ts';
import type { Block } from '../segment.ts';
import { endOfCell } from './packed-samples.ts';

/** The part with the pages, which is never fetched whole, and the part that lists them. */
export const [samplesPart, pagesPart] = ['samples', 'pages'];

/** A page ends with the row that gives it this size, before compression. */
const pageBytes = 128 << 10;

/** Its range within the part `samples`, and the cells of the block from `firstCell` to `endCell - 1`. */
export interface Page {
  readonly start: number;
  readonly end: number;
  readonly firstCell: number;
  readonly endCell: number;
}

/** The part `pages` must have been fetched. @throws DamagedSegment */
export function pagesOf(block: Block): Page[] {
  const part = block.part(pagesPart);
  const [ends, endCells] = [part.numbers('ends'), part.numbers('endCells')];
  return Array.from(ends, (end, i) => ({
    start: ends[i - 1] ?? 0,
    end,
    firstCell: endCells[i - 1] ?? 0,
    endCell: endCells[i]!,
  }));
}

/** A decompressed page. */
export class OpenPage {
  readonly bytes: Uint8Array;
  readonly endCell: number;
  #cell: number;
  #at = 0;

  /** @throws DamagedSegment */
  constructor(block: Block, page: Page, compressed: Uint8Array) {
    this.bytes = block.decompress(compressed);
    this.endCell = page.endCell;
    this.#cell = page.firstCell;
  }

  /** The position of a cell of the block. Cells have to be asked for in their order. */
  seek(cell: number): number {
    for (; this.#cell < cell; this.#cell++) this.#at = endOfCell(this.bytes, this.#at);
    return this.#at;
  }

  /** Copies a row's cells from its first `wanted` hour to the last. It has cells in `hours`. */
  copyCells(firstCell: number, hours: number, wanted: number): Uint8Array {
    const from = firstCell + countHours(hours & ((wanted & -wanted) - 1));
    // Node's pool of buffers saves an allocation for each row.
    return Buffer.from(this.bytes.subarray(this.seek(from), this.seek(from + countHours(hours & spanOf(wanted)))));
  }
}

/** Writes the pages of one block after the other. Only one page is in memory. */
export class PageWriter {
  readonly #write: (page: Uint8Array) => void;
  #bytes = new Uint8Array(1024);
  #length = 0;
  #cells = 0;
  readonly #ends: number[] = [];
  readonly #endCells: number[] = [];

  constructor(write: (page: Uint8Array) => void) {
    this.#write = write;
  }

  startRow(): void {
    if (this.#length >= pageBytes) this.#writePage();
  }

  /** Copies the packed cell at `at`. */
  addCell(bytes: Uint8Array, at: number): void {
    const cell = bytes.subarray(at, endOfCell(bytes, at));
    this.#bytes = withCapacity(this.#bytes, this.#length + cell.length);
    this.#bytes.set(cell, this.#length);
    this.#length += cell.length;
    this.#cells++;
  }

  /** Returns the length of the block's part `samples`, and its part `pages`. */
  finishBlock(): { readonly length: number; readonly pages: PartInput } {
    this.#writePage();
    this.#cells = 0;
    const ends = new Float64Array(this.#ends.splice(0));
    return { length: ends.at(-1)!, pages: { ends, endCells: new Uint32Array(this.#endCells.splice(0)) } };
  }

  #writePage(): void {
    const page = compress(this.#bytes.subarray(0, this.#length));
    this.#write(page);
    this.#ends.push((this.#ends.at(-1) ?? 0) + page.length);
    this.#endCells.push(this.#cells);
    this.#length = 0;
  }
}
