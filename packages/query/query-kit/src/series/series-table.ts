/** A map for each part of a key. The last one has the numbers of the series. */
type Tree = Map<unknown, Tree | number>;

/**
 * Numbers series from 0. A key is a list of primitives, such as the values of the labels in `by`, so a look-up builds no
 * string. All keys of a table have the same length. The table doesn't keep them, so one array may be reused.
 */
export class SeriesTable<Labels> {
  /** The labels of each series, by its number. */
  readonly labels: Labels[] = [];
  readonly #root: Tree = new Map();

  /** Returns the number of a series, or -1 if it hasn't been added. */
  find(key: readonly unknown[]): number {
    let node = this.#root.get(key[0]);
    for (let i = 1; i < key.length && node !== undefined; i++) node = (node as Tree).get(key[i]);
    return (node as number | undefined) ?? -1;
  }

  /** Adds a series that `find` doesn't know, and returns its number. */
  add(key: readonly unknown[], labels: Labels): number {
    let tree = this.#root;
    for (const part of key.slice(0, -1)) {
      if (!tree.has(part)) tree.set(part, new Map());
      tree = tree.get(part) as Tree;
    }
    tree.set(key.at(-1), this.labels.length);
    return this.labels.push(labels) - 1;
  }
}
