import { expect, it } from '@jest/globals';
import { Codec, Encoding, type PageHeader, PageType, pageHeaderType } from '../format/format.ts';
import { writeThrift } from '../format/thrift.ts';
import { PageReader } from './page-reader.ts';

const flat = { maxDefinition: 1, maxRepetition: 0 };
const inList = { maxDefinition: 1, maxRepetition: 1 };
const codec = Codec.UNCOMPRESSED;

function pageOf(header: Omit<PageHeader, `${string}_size`>, body: readonly number[]): Uint8Array {
  const sizes = { compressed_page_size: body.length, uncompressed_page_size: body.length };
  return Buffer.concat([writeThrift(pageHeaderType, { ...header, ...sizes }), Uint8Array.from(body)]);
}

/** A page with eight levels of each kind, given as the bits of a byte. */
function dataPage(levels: readonly number[], encoding: number = Encoding.RLE_DICTIONARY, count = 8): Uint8Array {
  const encodings = { encoding, definition_level_encoding: Encoding.RLE, repetition_level_encoding: Encoding.RLE };
  const body = levels.flatMap((bits) => [2, 0, 0, 0, 3, bits]);
  return pageOf({ type: PageType.DATA_PAGE, data_page_header: { num_values: count, ...encodings } }, body);
}

function dictionaryPage(count: number): Uint8Array {
  const own = { num_values: count, encoding: Encoding.PLAIN };
  return pageOf({ type: PageType.DICTIONARY_PAGE, dictionary_page_header: own }, [7, 0, 0, 0]);
}

it('finds the dictionary, the page of a row, and the rows of its values', () => {
  const bytes = [dictionaryPage(1), Buffer.concat([dataPage([0xff]), dataPage([0b1010], Encoding.PLAIN)])];
  const pages = new PageReader(flat, { codec, bytes, rows: 16 });
  expect(pages).toMatchObject({ count: 2, levels: 16, uncodedLevels: 8, dictionarySize: 1 });
  expect([...pages.openDictionary('scratch').bytes]).toEqual([7, 0, 0, 0]);
  expect([0, 7, 8, 15, 16].map((row) => pages.pageOf(row))).toEqual([0, 0, 1, 1, 2]);
  expect(pages.openPositions(0, 'scratch')).toMatchObject({ present: 8, valueRows: undefined });
  expect([...pages.openPositions(1, 'scratch').valueRows!]).toEqual([1, 3]);
  expect([...pages.open(1, 'scratch').definition!]).toEqual([0, 1, 0, 1, 0, 0, 0, 0]);
});

it('learns the rows of pages within a list by opening them, or from an offset index', () => {
  const stored = { codec, bytes: [dataPage([0b11101110, 0xff]), dataPage([0b11111000, 0xff])], rows: 5 };
  const pages = new PageReader(inList, stored);
  expect(pages.pageOf(4)).toBe(0);
  expect([1, 0, 0, 1].map((page) => pages.openPositions(page, 'scratch').rowStarts!.join())).toEqual([
    '0,1,2',
    '0,4',
    '0,4',
    '0,1,2',
  ]);
  expect([pages.pageOf(4), pages.firstRow(1), pages.firstRow(2)]).toEqual([1, 2, 5]);
  const locations = [0, 2].map((row) => ({ first_row_index: row, offset: 0, compressed_page_size: 0 }));
  expect(new PageReader(inList, { ...stored, locations }).pageOf(4)).toBe(1);
});

it.each([
  ['has 8 rows instead of 9', [dataPage([0])], 9],
  ['a page claims 1073741824 values', [dataPage([0], Encoding.PLAIN, 2 ** 30)], 2 ** 30],
  ['claims 134217728 rows', Array(2).fill(dataPage([0], Encoding.PLAIN, 2 ** 26)), 2 ** 27],
  ['a dictionary claims 5 values', [dictionaryPage(5), dataPage([0])], 8],
  ['reaches beyond its column chunk', [dataPage([0]).subarray(0, -1)], 8],
])('rejects damaged pages: %s', (message, bytes, rows) => {
  expect(() => new PageReader(flat, { codec, bytes, rows }).dictionarySize).toThrow(message);
});
