import type { Column } from '../columns/column.ts';
import { createColumn } from '../columns/create.ts';
import type { AttributeKey } from './key-table.ts';
import { typeOfKind } from './kinds.ts';

/**
 * Decides which attributes of a table get columns in the current batch. This depends only on the batch's rows: the
 * first type of a key becomes the type of its column, names that differ only in ASCII case share one place, and there
 * are at most `max` columns. Columns of the previous batch are kept only to reuse their buffers.
 */
export class AttributeColumns {
  readonly max: number;
  /** In the order of their first appearance. */
  readonly active: AttributeKey[] = [];
  readonly #owners = new Map<string, AttributeKey>();

  constructor(max: number) {
    this.max = max;
  }

  get full(): boolean {
    return this.active.length >= this.max;
  }

  /** Reserves a name for a base column that stores an attribute. */
  pin(key: AttributeKey): void {
    this.#owners.set(key.folded, key);
  }

  /** Returns a column of this kind for the key, or undefined if it can't have one. */
  activate(key: AttributeKey, kind: number): Column | undefined {
    if (this.full || this.#owners.has(key.folded)) return undefined;
    if (key.columnKind !== kind || !key.column) {
      key.column = createColumn(typeOfKind(kind));
      key.columnKind = kind;
    }
    key.kind = kind;
    this.active.push(key);
    this.#owners.set(key.folded, key);
    return key.column;
  }

  /**
   * Removes the columns that were added since `active` had `length` of them. Their rows must have been removed before.
   */
  truncate(length: number): void {
    while (this.active.length > length) {
      const key = this.active.pop()!;
      key.kind = 0;
      this.#owners.delete(key.folded);
    }
  }
}
