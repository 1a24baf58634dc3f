/** A map for each part of a key. The last one has the numbers of the series. */
type Tree = Map<unknown, Tree | number>;

/** Each series may need a map for each part, so the parts after these are joined to one. */
const treePartsMax = 16;

/**
 * Numbers series from 0. A key is a list of primitives, such as the values of the labels in `by`, so a look-up builds no
 * string. All keys of a table have the same length. The table doesn't keep them, so one array may be reused.
 */
export class SeriesTable<Labels> {
  /** The labels of each series, by its number. */
  readonly labels: Labels[] = [];
  readonly #root: Tree = new Map();
  /** A number for each value in the joined parts. */
  readonly #numbers = new Map<unknown, number>();

  #shortened(key: readonly unknown[]): readonly unknown[] {
    const numbers = key.slice(treePartsMax).map((part) => {
      if (!this.#numbers.has(part)) this.#numbers.set(part, this.#numbers.size);
      return this.#numbers.get(part);
    });
    return [...key.slice(0, treePartsMax), numbers.join()];
  }

  /** Returns the number of a series, or -1 if it hasn't been added. */
  find(whole: readonly unknown[]): number {
    const key = whole.length > treePartsMax ? this.#shortened(whole) : whole;
    let node = this.#root.get(key[0]);
    for (let i = 1; i < key.length && node !== undefined; i++) node = (node as Tree).get(key[i]);
    return (node as number | undefined) ?? -1;
  }

  /** Adds a series that `find` doesn't know, and returns its number. */
  add(whole: readonly unknown[], labels: Labels): number {
    const key = whole.length > treePartsMax ? this.#shortened(whole) : whole;
    let tree = this.#root;
    for (const part of key.slice(0, -1)) {
      if (!tree.has(part)) tree.set(part, new Map());
      tree = tree.get(part) as Tree;
    }
    tree.set(key.at(-1), this.labels.length);
    return this.labels.push(labels) - 1;
  }
}
