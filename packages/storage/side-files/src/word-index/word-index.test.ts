import { hash } from 'node:crypto';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { bytesReader, createEncoder, ParquetError } from '@signaldb/parquet';
import { openDuckDbReader } from '@signaldb/parquet/testing/duckdb-reader';
import type { FileRows } from '@signaldb/parquet/thread';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import { withHeader } from '../header.ts';
import { symbolOf } from './fold.ts';
import {
  buildWordIndex,
  buildWordIndexOfRows,
  mergeWordIndexes,
  type Needs,
  openWordIndex,
  rowsOfFile,
} from './index.ts';
import { WordIndex } from './word-index.ts';

type Texts = readonly (string | null)[];

async function indexBytes(columns: Record<string, Texts>, rowGroupRowsMax?: number): Promise<Uint8Array> {
  const vectors = Object.entries(columns).map(([name, texts]) => [name, vectorFromArray(texts, new Utf8())]);
  const { batches } = new Table(Object.fromEntries(vectors));
  const buildOfRows = async (rows: FileRows) => ({ words: buildWordIndexOfRows(rows) });
  const options = { sideFilesOfRows: ['words'], ...(rowGroupRowsMax && { rowGroupRowsMax }) };
  const [file] = await createEncoder({ workers: 0, sideFiles: { buildOfRows } }).encode(batches, options);
  const bytes = await buildWordIndex(bytesReader(file!.bytes));
  expect(Buffer.compare(file!.sideFiles!.words!, bytes)).toBe(0);
  return bytes;
}

const indexOf = async (...args: Parameters<typeof indexBytes>) => new WordIndex(await indexBytes(...args));
const text = (part: string): Needs => ({ type: 'text', text: part });

it('names only the blocks that have a word, a part of it, an id or a trace', async () => {
  const body = Array.from({ length: 9000 }, (_, i) => `request ${i % 50} completed`);
  body[5000] = 'QUARANTINED: 数据库连接 Ошибка 0f8fad5b-d9cb-469f-a165-70867728950e';
  const traceId = '0af7651916cd43dd8448eb211c80319c';
  const index = await indexOf({ body, trace_id: body.map((_, i) => (i === 8500 ? traceId : null)) });
  const trace: Needs = { type: 'trace', id: traceId };
  for (const part of ['quarantined', 'rant', '连接', 'ошиб', 'D9CB-469F-A165-7086'])
    expect(index.rowsOf(0, text(part))).toEqual([{ from: 4096, to: 8192 }]);
  expect(index.rowsOf(0, trace)).toEqual([{ from: 8192, to: 9000 }]);
  expect(index.rowsOf(0, { type: 'or', of: [trace, text('rant')] })).toEqual([{ from: 4096, to: 9000 }]);
  expect(index.rowsOf(0, { type: 'and', of: [trace, text('rant')] })).toEqual([]);
  expect(index.rowsOf(0, text('timeout'))).toEqual([]);
  for (const part of ['', 'xyz', '4711']) expect(index.rowsOf(0, text(part))).toEqual([{ from: 0, to: 9000 }]);
});

it('never hides a part of a line, in any case and script', async () => {
  let seed = Number(process.env.SEED ?? 1);
  const below = (n: number) => {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
    return Math.floor((seed / 2 ** 32) * n);
  };
  // Each text has characters that are equal without regard to case.
  const latin = ['aA', 'eE', 'kK\u212a', 'sSſ', 'iIİı', 'zZ'];
  const alphabets = [
    latin,
    [...latin, '0', '7', '-', 'fF'],
    ['0', '1', '9', 'aA', 'cC'],
    ['σςΣ', 'µμΜ', 'ßẞ', 'åÅ\u212b', 'ǆǅǄ', 'вВᲀ', 'ёЁ', '𐐨𐐀', 'ᾳᾼ', 'ⴀႠ'],
    ['数', '据', '한', 'カ', 'ش', 'ก', '😀', '\ufffd', 'kK\u212a'],
    [' ', '"', '\\', '\n', '\0', '_'],
  ].map((alphabet) => alphabet.map((cases) => [...cases]));
  const pick = <T>(list: readonly T[]): T => list[below(list.length)]!;
  const word = (alphabet = pick(alphabets)) => Array.from({ length: 1 + below(30) }, () => pick(alphabet));
  const lines = Array.from({ length: 200 }, () => [word(), word(), word()].flat());
  const texts = lines.map((line) => line.map(pick).join(''));
  const structured = (line: string, i: number) =>
    JSON.stringify(i % 4 === 1 ? { stringValue: line } : { bytesValue: Buffer.from(line).toString('base64') });
  // Each line is a row group, so that no other line can supply a key.
  const index = await indexOf(
    {
      body: texts.map((line, i) => (i % 2 === 0 ? line : null)),
      body_value: texts.map((line, i) => (i % 2 === 0 ? null : structured(line, i))),
    },
    1,
  );
  const hidden: string[] = [];
  let excluded = 0;
  for (const [i, line] of lines.entries()) {
    for (let n = 0; n < 20; n++) {
      const from = below(line.length);
      const part = line
        .slice(from, from + 1 + below(40))
        .map(pick)
        .join('');
      if (index.rowsOf(i, text(part)).length === 0) hidden.push(`${part} in ${texts[i]}`);
      if (index.rowsOf((i + 1) % lines.length, text(part)).length === 0) excluded++;
    }
  }
  expect(hidden).toEqual([]);
  expect(excluded).toBeGreaterThan(2000);
});

it('gives the same symbol to all characters that DuckDB or Unicode’s case folding treat as equal', async () => {
  const symbol = (code: number) => (code < 0x80 ? code | 0x20 : symbolOf(code));
  const reader = await openDuckDbReader();
  const pairs = await reader
    .query(
      new Uint8Array(0),
      `SELECT code, unicode(other) FROM (
      SELECT code::INT AS code, unnest([lower(chr(code::INT)), upper(chr(code::INT))]) AS other
      FROM range(1, 131072) codes(code) WHERE code NOT BETWEEN 55296 AND 57343
    ) WHERE unicode(other) <> code`,
    )
    .finally(() => reader.close());
  expect(pairs.length).toBeGreaterThan(2000);
  expect(pairs.filter(([a, b]) => symbol(Number(a)) !== symbol(Number(b)))).toEqual([]);
  // RE2 uses the same simple case folding as JavaScript's expressions.
  const all = Array.from({ length: 0x10000 }, (_, code) => (code >> 11 === 27 ? ' ' : String.fromCharCode(code)));
  const cased = all.join('').replace(/[^\p{Changes_When_Casemapped}\p{Changes_When_Casefolded}]/gu, '');
  const unlike = [...Map.groupBy(cased, (character) => symbol(character.charCodeAt(0))).values()].filter(
    (alike) => cased.match(new RegExp(`[${alike.join('')}]`, 'giu'))!.length !== alike.length,
  );
  expect(unlike).toEqual([]);
});

it.each([
  ['as it is stored', '{"stringValue":"a\\nbcd"}', 'nbcd'],
  ['with escapes', '{"kvlistValue":{"values":[{"key":"\\u0077ord"}]}}', 'word'],
  ['with a number in another form', '{"doubleValue":1e+21}', '1000000000000000000000'],
  ['with other escapes', '{"stringValue":"\\u000aext"}', '\\next'],
  ['with an empty value', '{"arrayValue":{"values":[{}]}}', '[null]'],
  ['that is invalid', '{"stringValue":"\\x"}', 'anything'],
])('finds a structured body %s', async (_, json, part) => {
  expect((await indexOf({ body_value: [json] })).rowsOf(0, text(part))).toEqual([{ from: 0, to: 1 }]);
});

it('finds everything in a block with more keys than a filter takes', async () => {
  const ideographs = Array.from({ length: 70_000 }, (_, i) =>
    String.fromCharCode(0x4e00 + (i % 300), 0x6000 + i / 300),
  );
  const index = await indexOf({ body: [`${ideographs.join(' ')} needle`] });
  expect(index.rowsOf(0, text('needle'))).toEqual([{ from: 0, to: 1 }]);
});

it('merges the indexes of joined files, and rejects damaged ones', async () => {
  const first = await indexBytes({ body: ['alpha', 'bravo'] }, 1);
  const second = await indexBytes({ body: ['charlie', 'bravo'] });
  const parts = (firstRowGroup: number) => [
    { bytes: first, firstRowGroup: 0 },
    { bytes: second, firstRowGroup },
  ];
  expect(rowsOfFile(new WordIndex(mergeWordIndexes(parts(2))).find(text('bravo')))).toEqual([
    { from: 1, to: 2 },
    { from: 2, to: 4 },
  ]);
  expect(() => mergeWordIndexes(parts(3))).toThrow(ParquetError);
  for (let i = 0; i < first.length; i++) {
    expect(() => new WordIndex(first.subarray(0, i))).toThrow(ParquetError);
    expect(() => new WordIndex(first.with(i, first[i]! ^ 1))).toThrow(ParquetError);
  }
});

it('builds the bytes of version 1, on which stored files rely', async () => {
  const bytes = await indexBytes({ body: ['Größe 连接 0123456789abcdef0123'], trace_id: ['0af7'] });
  expect(Buffer.from(bytes).toString('hex')).toBe(
    '5344425701000000794d7545010000000708000000a060050020042b8a070800000002f1021924184404070800000002800002820000c0',
  );
});

describe('an index that is read by range', () => {
  const idOf = (row: number) => hash('md5', `${row}`);
  const trace = (row: number): Needs => ({ type: 'trace', id: idOf(-row) });
  let [large, small] = [] as Uint8Array[] as [Uint8Array, Uint8Array];

  beforeAll(async () => {
    const body = Array.from({ length: 8300 }, (_, row) => `${row === 5000 ? 'refund' : 'order'} ${idOf(row)}`);
    large = await indexBytes({ body, trace_id: body.map((_, row) => idOf(-row)) });
    small = await indexBytes({ body: ['refund'] });
  });

  async function open(bytes: Uint8Array) {
    const seen = { bytes: 0, damages: 0 };
    const read = async (start: number, end: number) => {
      seen.bytes += bytes.subarray(start, end).length;
      return bytes.subarray(start, end);
    };
    return { ...(await openWordIndex(read, () => seen.damages++)), seen };
  }
  /** With so many parts, the directory needs a second request. */
  const merged = () =>
    mergeWordIndexes(
      [...Array(900).fill(small), ...Array(40).fill(large)].map((bytes, firstRowGroup) => ({ bytes, firstRowGroup })),
    );

  it('has every id, and few others', () => {
    const index = new WordIndex(large);
    const rows = Array.from({ length: 830 }, (_, i) => 10 * i);
    const has = (row: number, needs: Needs) => index.rowsOf(0, needs).some(({ from, to }) => from <= row && row < to);
    expect(rows.filter((row) => !has(row, trace(row)) || !has(row, text(idOf(row))))).toEqual([]);
    expect(rows.filter((row) => has(0, trace(9000 + row))).length).toBeLessThan(12);
  });

  it('gives the results of the whole index from a small part of it', async () => {
    const bytes = merged();
    for (const needs of [trace(77), trace(8299), text(idOf(5000)), text('refund')]) {
      const { find, seen } = await open(bytes);
      expect(await find(needs)).toEqual(new WordIndex(bytes).find(needs));
      expect(seen.bytes).toBeLessThan(bytes.length / 6);
    }
  });

  it('reports a damaged section, and excludes nothing by it', async () => {
    const { find, seen } = await open(merged().fill(0, 100_000));
    expect([await find(trace(77)), seen.damages]).toEqual([undefined, 1]);
  });

  it('reads a large index of version 1 whole', async () => {
    const content = Buffer.concat(Array(900).fill(small.subarray(12)));
    const { find } = await open(withHeader({ title: '', magic: 'SDBW', version: 1 }, content));
    expect(rowsOfFile((await find(text('refund')))!)).toHaveLength(900);
    expect(rowsOfFile((await find(text('order')))!)).toEqual([]);
  });

  it('has the bytes of version 2, on which stored files rely', () => {
    expect([large[4], hash('sha1', large)]).toEqual([2, 'a0e083703706eef61f11af7723f46b6b8580dff6']);
  });
});
