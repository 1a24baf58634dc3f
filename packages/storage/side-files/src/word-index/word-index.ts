// Reads a word index. A block may match a search if its filters have all keys of the searched string.
import type { RowRange } from '@signaldb/columns';
import { fnv1aLowerCase } from '@signaldb/hash';
import type { SideFileKind } from '../kind.ts';
import { mayHave, shardOf } from './bloom-filter.ts';
import { type Block, blockRows, type FilterName, type IndexedGroup, parseIndex, sectionOf } from './format.ts';
import { addTextKeys } from './keys.ts';

/** What a row must have to match a query. */
export type Needs =
  /** The text is a part of the line. The index disregards case, whatever `ignoreCase` says. */
  | { readonly type: 'text'; readonly text: string; readonly ignoreCase?: boolean }
  /** The column `trace_id` has this value. */
  | { readonly type: 'trace'; readonly id: string }
  | { readonly type: 'and' | 'or'; readonly of: readonly Needs[] };

/** The result of a search in one row group. */
export interface GroupMatches {
  /** All of its rows. */
  readonly rows: number;
  /** See `rowsOf`. */
  readonly ranges: readonly RowRange[];
}

interface BlockTest {
  mayMatch(block: Block): boolean;
  /** The numbers of the sections that it reads. */
  readonly sections: readonly number[];
}

/** Says which rows of a file of logs may match. It names all rows that do, and some that don't. */
export class WordIndex {
  /** The memory that it takes. */
  readonly bytes: number;
  readonly #groups: readonly IndexedGroup[];

  /** Keeps its argument. Throws ParquetError if bytes are damaged or have an unknown version. */
  constructor(content: Uint8Array | IndexedGroup[]) {
    this.#groups = Array.isArray(content) ? content : parseIndex(content);
    const shardsOf = ({ ids, traces }: Block) => 1 + ids.shards.length + traces.shards.length;
    const blocks = this.#groups.flatMap((group) => group.blocks);
    this.bytes = blocks.reduce((sum, block) => sum + shardsOf(block) * shardObjectBytes, content.length);
  }

  /**
   * The ranges of a row group's rows that may match, in ascending order. Rows are numbered as they are stored, from the
   * start of the group. Throws RangeError if the file has no such row group.
   */
  rowsOf(rowGroup: number, needs: Needs): RowRange[] {
    const group = this.#groups[rowGroup];
    if (!group) throw new RangeError(`a word index has no row group ${rowGroup}`);
    const { mayMatch } = testOf(needs);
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

  /** The same for all row groups. */
  find(needs: Needs): GroupMatches[] {
    return this.#groups.map(({ rows }, rowGroup) => ({ rows, ranges: this.rowsOf(rowGroup, needs) }));
  }
}

/** The ranges of all row groups, with rows numbered from the start of the file. */
export function rowsOfFile(groups: readonly GroupMatches[]): RowRange[] {
  let end = 0;
  return groups.flatMap(({ rows, ranges }) => {
    const first = end;
    end += rows;
    return ranges.map(({ from, to }) => ({ from: first + from, to: first + to }));
  });
}

/** The numbers of the sections that a search reads. */
export const sectionsOf = (needs: Needs): ReadonlySet<number> => new Set(testOf(needs).sections);

const shardObjectBytes = 170;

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

const hasKeys = (name: FilterName, keys: readonly number[]): BlockTest => ({
  mayMatch: (block) => keys.every((key) => mayHave(block[name], key)),
  sections: keys.flatMap((key) => [sectionOf(name), sectionOf(name, shardOf(key))]),
});

const joined = (method: 'every' | 'some', parts: readonly BlockTest[]): BlockTest => ({
  mayMatch: (block) => parts[method](({ mayMatch }) => mayMatch(block)),
  sections: [...new Set(parts.flatMap(({ sections }) => sections))],
});

function compile(needs: Needs): BlockTest {
  switch (needs.type) {
    case 'text': {
      const keys = { words: new Set<number>(), ids: new Set<number>() };
      // Half of a surrogate pair becomes the replacement character, which separates words.
      const bytes = Buffer.from(needs.text);
      addTextKeys(keys, bytes, 0, bytes.length);
      const words = [...keys.words].slice(0, keysMax);
      const ids = [...keys.ids].slice(0, keysMax);
      return joined('every', [hasKeys('words', words), hasKeys('ids', ids)]);
    }
    case 'trace': {
      // Rows without an id equal the empty text in LogQL.
      if (needs.id === '') return hasKeys('traces', []);
      const bytes = Buffer.from(needs.id);
      return hasKeys('traces', [fnv1aLowerCase(bytes, 0, bytes.length)]);
    }
    default:
      return joined(needs.type === 'and' ? 'every' : 'some', needs.of.map(compile));
  }
}
