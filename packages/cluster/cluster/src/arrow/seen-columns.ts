/** A column of an Arrow schema or of a table. Its type is compared as text. */
export interface NamedColumn {
  readonly name: string;
  readonly type: { toString(): string };
}

/** When more columns are known, all are forgotten. */
const columnsMax = 20_000;

/** Notices new and retyped columns. A missing column is no change, because a batch has only the attributes of its rows. */
export class SeenColumns {
  readonly #checked = new WeakSet<readonly NamedColumn[]>();
  readonly #tables = new Map<string, Set<string>>();
  #count = 0;

  /** Whether the columns have one that the table didn't have. False the first time that a table is seen. */
  areChanged(table: string, columns: readonly NamedColumn[]): boolean {
    if (this.#checked.has(columns)) return false;
    this.#checked.add(columns);
    if (this.#count > columnsMax) {
      this.#tables.clear();
      this.#count = 0;
    }
    const seen = this.#tables.get(table) ?? new Set();
    this.#tables.set(table, seen);
    const before = seen.size;
    for (const { name, type } of columns) seen.add(`${name} ${type}`);
    this.#count += seen.size - before;
    return before > 0 && seen.size > before;
  }
}
