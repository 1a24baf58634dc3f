// Decodes a column of text one page at a time, always into the same memory. Decoding a whole column of log lines takes
// about twice as long, because the system has to supply new memory for it.
import { type PageLocation, PageReader, ParquetError } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column, TextPage } from './column.ts';
import { countBelow } from './count-below.ts';
import { DecodedColumn } from './decoded-column.ts';
import { decodeElements } from './elements.ts';
import type { Leaf } from './leaf.ts';

/** Consecutive data pages of a column chunk that has no dictionary and isn't within a list. */
export interface StoredTextPages {
  readonly leaf: Leaf;
  readonly codec: number;
  readonly uri?: string | undefined;
  readonly locations: readonly PageLocation[];
  /** The bytes from the start of the first page on. */
  readonly bytes: Uint8Array;
  /** The row after the last page. */
  readonly endRow: number;
}

/** Returns the runs of consecutive pages that contain any of `rows`. The rows ascend and count from `first`. */
export function runsOfPages(all: readonly PageLocation[], groupRows: number, first: number, rows: ArrayLike<number>) {
  const runs: { locations: PageLocation[]; endRow: number }[] = [];
  for (const [i, page] of all.entries()) {
    const endRow = all[i + 1]?.first_row_index ?? groupRows;
    if (countBelow(rows, page.first_row_index - first) === countBelow(rows, endRow - first)) continue;
    if (runs.at(-1)?.endRow !== page.first_row_index) runs.push({ locations: [], endRow });
    runs.at(-1)!.locations.push(page);
    runs.at(-1)!.endRow = endRow;
  }
  return runs;
}

export function textPagesOf(stored: StoredTextPages): TextPage[] {
  const { locations, bytes, endRow } = stored;
  return locations.map(({ offset, compressed_page_size: size, first_row_index: from }, i) => {
    const to = locations[i + 1]?.first_row_index ?? endRow;
    const start = offset - locations[0]!.offset;
    let reader: PageReader<Leaf> | undefined;
    function withReader<T>(use: (reader: PageReader<Leaf>) => T): T {
      try {
        reader ??= readerOf(stored, bytes.subarray(start, start + size), to - from);
        return use(reader);
      } catch (error) {
        throw errorInColumn(stored, error);
      }
    }
    return {
      from,
      to,
      decompressAhead: () => withReader((pages) => pages.decompressAhead(0)),
      decode: (memory) => withReader((pages) => decodePage(pages, memory)),
    };
  });
}

function readerOf({ leaf, codec }: StoredTextPages, bytes: Uint8Array, rows: number): PageReader<Leaf> {
  const pages = new PageReader(leaf, { codec, bytes: [bytes], rows });
  if (pages.count !== 1 || pages.dictionary) throw new ParquetError('an offset index does not name its pages');
  return pages;
}

function decodePage(pages: PageReader<Leaf>, memory: (size: number) => Buffer): Column {
  const sink = pages.leaf.type!.sink!(pages.uncodedLevels);
  const elements = decodeElements(pages, 0, sink, memory);
  return new DecodedColumn(sink.finish(), elements, []);
}
