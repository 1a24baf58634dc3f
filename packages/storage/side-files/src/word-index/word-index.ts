// Reads a word index. A block may match a search if its filters have all keys of the searched string.
import type { RowRange } from '@signaldb/columns';
import { fnv1aLowerCase } from '@signaldb/hash';
import type { SideFileKind } from '../kind.ts';
import { mayHave } from './bloom-filter.ts';
import { type Block, blockRows, type IndexedGroup, parseIndex } from './format.ts';
import { addTextKeys } from './keys.ts';

/** What a row must have to match a query. */
export type Needs =
  /** The text is a part of the line. The index disregards case, whatever `ignoreCase` says. */
  | { readonly type: 'text'; readonly text: string; readonly ignoreCase?: boolean }
  /** The column `trace_id` has this value. */
  | { readonly type: 'trace'; readonly id: string }
  | { readonly type: 'and' | 'or'; readonly of: readonly Needs[] };

type BlockTest = (block: Block) => boolean;

/** Says which rows of a file of logs may match. It names all rows that do, and some that don't. */
export class WordIndex {
  /** The memory that it takes. */
  readonly bytes: number;
  readonly #groups: readonly IndexedGroup[];

  /** Keeps `bytes`. Throws ParquetError if they are damaged or have an unknown version. */
  constructor(bytes: Uint8Array) {
    this.#groups = parseIndex(bytes);
    this.bytes = this.#groups.reduce((sum, { blocks }) => sum + blocks.length * blockObjectBytes, bytes.length);
  }

  /**
   * The ranges of a row group's rows that may match, in ascending order. Rows are numbered as they are stored, from the
   * start of the group. Throws RangeError if the file has no such row group.
   */
  rowsOf(rowGroup: number, needs: Needs): RowRange[] {
    const group = this.#groups[rowGroup];
    if (!group) throw new RangeError(`a word index has no row group ${rowGroup}`);
    const mayMatch = testOf(needs);
    const ranges: { from: number; to: number }[] = [];
    for (const [i, block] of group.blocks.entries()) {
      if (!mayMatch(block)) continue;
      const from = i * blockRows;
      const to = Math.min(group.rows, from + blockRows);
      const last = ranges.at(-1);
      if (last?.to === from) last.to = to;
      else ranges.push({ from, to });
    }
    return ranges;
  }

  /** The same as `rowsOf` for all row groups, with rows numbered from the start of the file. */
  rowsOfFile(needs: Needs): RowRange[] {
    let end = 0;
    return this.#groups.flatMap(({ rows }, rowGroup) => {
      const first = end;
      end += rows;
      return this.rowsOf(rowGroup, needs).map(({ from, to }) => ({ from: first + from, to: first + to }));
    });
  }
}

const blockObjectBytes = 512;

export const wordIndexKind: SideFileKind<WordIndex> = {
  name: 'wordIndex',
  open: (bytes) => new WordIndex(bytes),
  bytesOf: ({ bytes }) => bytes,
};

/** A query asks many row groups for the same. */
const tests = new WeakMap<Needs, BlockTest>();

function testOf(needs: Needs): BlockTest {
  const test = tests.get(needs) ?? compile(needs);
  tests.set(needs, test);
  return test;
}

/** More keys of a text would rarely exclude a further block. */
const keysMax = 64;

function compile(needs: Needs): BlockTest {
  switch (needs.type) {
    case 'text': {
      const keys = { words: new Set<number>(), ids: new Set<number>() };
      // Half of a surrogate pair becomes the replacement character, which separates words.
      const bytes = Buffer.from(needs.text);
      addTextKeys(keys, bytes, 0, bytes.length);
      const words = [...keys.words].slice(0, keysMax);
      const ids = [...keys.ids].slice(0, keysMax);
      return (block) => words.every((key) => mayHave(block.words, key)) && ids.every((key) => mayHave(block.ids, key));
    }
    case 'trace': {
      // Rows without an id equal the empty text in LogQL.
      if (needs.id === '') return () => true;
      const bytes = Buffer.from(needs.id);
      const key = fnv1aLowerCase(bytes, 0, bytes.length);
      return (block) => mayHave(block.traces, key);
    }
    default: {
      const parts = needs.of.map(compile);
      if (needs.type === 'and') return (block) => parts.every((part) => part(block));
      return (block) => parts.some((part) => part(block));
    }
  }
}
