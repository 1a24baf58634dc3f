import { describe, expect, it } from '@jest/globals';
import { CatalogError } from '../catalog-error.ts';
import { bitsOf, contentOf, listsOf, runsOf, vectorOf } from '../testing/deletion-vector.ts';
import { golden } from '../testing/golden.ts';
import { createRandom } from '../testing/random.ts';
import { readDeletionVector } from './deletion-vector.ts';

const read = (content: Buffer, rows: number) => [...readDeletionVector(vectorOf(content), rows)];

describe('a deletion vector', () => {
  it('is read as Iceberg’s Java library wrote it', () => {
    const { offset, length, rows } = JSON.parse(golden('deletion-vector.json').toString());
    const blob = golden('deletion-vector.puffin').subarray(offset, offset + length);
    const expected = Array.from({ length: 200_000 }, (_, row) => row).filter(
      (row) => row % 1000 === 7 || (row >= 70_000 && row < 80_000) || (row >= 140_000 && row % 2 === 0),
    );
    expect(rows).toBe(expected.length);
    expect(Array.from(readDeletionVector(blob, rows), Number)).toEqual(expected);
  });

  it.each<[string, Buffer, bigint[]]>([
    ['no rows', contentOf(), []],
    ['lists', contentOf([0, listsOf([0, [1, 5]], [3, [0]])]), [1n, 5n, 196_608n]],
    ['runs', contentOf([0, runsOf([2, 1], [9, 0])]), [2n, 3n, 9n]],
    [
      'rows beyond 2^32',
      contentOf([0, listsOf([0, [1]])], [2, listsOf([0xffff, [0xffff]])]),
      [1n, 2n * 2n ** 32n + 0xffff_ffffn],
    ],
  ])('may have %s', (_what, content, rows) => {
    expect(read(content, rows.length)).toEqual(rows);
  });

  it('may have bits', () => {
    const rows = read(contentOf([0, bitsOf(2, 8192, Buffer.alloc(8192, 0x01))]), 8192);
    expect(rows).toEqual(Array.from({ length: 8192 }, (_, i) => BigInt(2 * 65_536 + 8 * i)));
  });

  it.each<[string, Buffer, number, string]>([
    ['fewer rows than expected', contentOf([0, listsOf([0, [1]])]), 2, 'it has 1 of 2 rows'],
    ['more rows than expected', contentOf([0, runsOf([0, 65_535])]), 10, 'more than the 10 rows'],
    ['rows out of order', contentOf([0, listsOf([0, [5, 1]])]), 2, 'not in order'],
    ['a row twice', contentOf([0, listsOf([0, [5]])], [0, listsOf([0, [5]])]), 2, 'not in order'],
    ['a run beyond its container', contentOf([0, runsOf([65_535, 1])]), 2, 'a run is too long'],
    ['negative rows', contentOf([0x8000_0000, listsOf([0, [1]])]), 1, 'not in order'],
    ['another kind of bitmap', contentOf([0, Buffer.alloc(12, 1)]), 1, 'no Roaring bitmap'],
    ['far too many bitmaps', Buffer.alloc(8, 0xff), 1, 'is incomplete'],
    ['far too many containers', contentOf([0, Buffer.from('3a300000ffffffff', 'hex')]), 1, 'is incomplete'],
    ['something after its end', Buffer.concat([contentOf(), Buffer.alloc(1)]), 0, 'additional bytes'],
    ['more rows than fit into memory', contentOf(), 2 ** 40, 'at most'],
    ['fewer than no rows', contentOf(), -1, 'at most'],
  ])('is rejected if it has %s', (_what, content, rows, message) => {
    const damaged = expect.objectContaining({
      code: 'TableDamagedException',
      message: expect.stringContaining(message),
    });
    expect(() => read(content, rows)).toThrow(damaged);
  });

  it('is rejected wherever it is cut or changed', () => {
    const content = contentOf([0, runsOf([2, 1], [9, 0])], [1, listsOf([0, [1, 5]], [3, [0]])]);
    const blob = vectorOf(content);
    for (let length = 0; length < blob.length; length++)
      expect(() => readDeletionVector(blob.subarray(0, length), 6)).toThrow(CatalogError);
    const random = createRandom(3);
    for (let i = 0; i < 300; i++) {
      const [inBlob, inContent] = [Buffer.from(blob), Buffer.from(content)];
      inBlob[random.int(blob.length)]! ^= 1 << random.int(8);
      expect(() => readDeletionVector(inBlob, 6)).toThrow(CatalogError);
      // Whoever can write tables can also write a checksum that is right.
      inContent[random.int(content.length)]! ^= 1 << random.int(8);
      try {
        expect(read(inContent, 6)).toHaveLength(6);
      } catch (error) {
        expect(error).toBeInstanceOf(CatalogError);
      }
    }
  });
});
