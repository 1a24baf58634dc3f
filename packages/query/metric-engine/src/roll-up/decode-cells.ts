// Decodes the cells of a block in chunks, in their order.
import type { Part } from '@signaldb/side-files/summary';
import { type Cells, fields } from './cell.ts';
import { chunkValuesMax, FloatDecoder } from './floats.ts';
import type { Block } from './segment.ts';

/** Reads the fields of some fetched parts, which have to include the fields' bases. */
export class CellDecoder {
  readonly #columns: { decoder: FloatDecoder; bases: Float64Array | undefined; into: Float64Array }[] = [];
  #next = 0;

  /**
   * @param chunk with room for `chunkValuesMax` cells
   * @throws DamagedSegment
   */
  constructor(block: Block, isWanted: (part: string) => boolean, chunk: Cells) {
    let opened: Part | undefined;
    for (const [i, { part, name, base }] of fields.entries()) {
      if (!isWanted(part)) continue;
      if (part !== fields[i - 1]?.part) opened = block.part(part);
      const bases = base === undefined ? undefined : chunk[base];
      this.#columns.push({ decoder: new FloatDecoder(opened!, name), bases, into: chunk[i]! });
    }
  }

  /** Fills the chunk with the cells from `from` to `to - 1`. They must follow those of earlier calls. */
  read(from: number, to: number): void {
    for (const { decoder, bases, into } of this.#columns) {
      for (let left = from - this.#next; left > 0; left -= chunkValuesMax)
        decoder.skip(Math.min(left, chunkValuesMax), bases, into);
      decoder.read(to - from, bases, into);
    }
    this.#next = to;
  }
}
