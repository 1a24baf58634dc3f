import { Cache } from '@signaldb/runtime/cache';
import pMap from 'p-map';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile, OpenFiles } from '../files/file-access.ts';
import { fileId } from '../files/table-file.ts';
import { type KeptOfFiles, KeptRowsBuilder } from './kept-rows.ts';
import { KeyIndex } from './key-index.ts';
import { readKeyIndex } from './read-key-index.ts';

/** The uncommitted rows of a table. */
export interface NewerRows {
  readonly hot: readonly LocalFile[];
  /** The committed files that may have newer rows, see `contestedFiles`. */
  readonly contested: readonly LocalFile[];
  /** The columns of the key. */
  readonly key: readonly TableColumn[];
}

/** Looking for more keys would keep other queries waiting. */
const lookupsMax = 100_000;
const widthMax = 4;
/** Queries don't wait for indexes of larger files. */
const rowsAtOnce = 100_000;
const filesAtOnce = 8;

const bytesOf = (index: KeyIndex | undefined): number => index?.bytes ?? KeyIndex.bytesFor(0, 0);

/**
 * Finds the rows that uncommitted ones replace. It keeps an index of the keys in each file. Files never change, so after a
 * write only the new file is read.
 */
export class KeyIndexes {
  readonly #indexes: Cache<KeyIndex | undefined>;

  constructor(bytesMax = 128 << 20) {
    this.#indexes = new Cache({ name: 'sql-key-indexes', bytesMax });
  }

  /** Whether that takes little time, and leaves memory for other tables. */
  isWorthwhile(committed: readonly LocalFile[], { hot, key }: NewerRows): boolean {
    const lookups = rowsIn(hot) * committed.length;
    const bytes = KeyIndex.bytesFor(rowsIn(committed), widthMax * key.length);
    return lookups > 0 && lookups <= lookupsMax && bytes <= this.#indexes.bytesMax / 2;
  }

  /**
   * Leaves out the committed rows that uncommitted ones replace. `kept` are the rows that aren't deleted. Undefined if the
   * keys can't be compared, if a committed row may be newer than an uncommitted one with the same key, or if the index of a
   * large file isn't ready yet.
   */
  async withoutReplaced(
    open: Pick<OpenFiles, 'read'>,
    committed: readonly LocalFile[],
    kept: KeptOfFiles,
    { hot, contested, key }: NewerRows,
  ): Promise<KeptOfFiles | undefined> {
    const columns = JSON.stringify(key.map(({ name, fieldId }) => [name, fieldId]));
    const idOf = ({ file }: LocalFile): string => `${fileId(file.source)} ${columns}`;
    const isLate = committed.some((file) => file.info.rows > rowsAtOnce && !this.#indexes.has(idOf(file)));
    const finding = pMap(
      [...committed, ...hot],
      (file) => this.#indexes.loadCancellable(idOf(file), () => readKeyIndex(open, file, key), bytesOf),
      { concurrency: filesAtOnce },
    );
    if (isLate) {
      finding.catch(() => {}); // This query does without the indexes. The next one reads them again.
      return undefined;
    }
    const found = await finding;
    const indexes = found.filter((index) => index !== undefined && index.type === found[0]?.type) as KeyIndex[];
    if (indexes.length < found.length) return undefined;
    const newer = indexes.splice(committed.length);
    const rows = new KeptRowsBuilder(committed, kept);
    for (const [file, index] of indexes.entries()) {
      for (const other of newer) {
        for (const row of index.rowsAlsoIn(other)) {
          if (contested.includes(committed[file]!)) return undefined;
          rows.remove(file, row);
        }
      }
    }
    return rows.build();
  }
}

export const rowsIn = (files: readonly LocalFile[]): number => files.reduce((sum, { info }) => sum + info.rows, 0);
