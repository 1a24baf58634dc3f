import type { RowGroup } from '@signaldb/columns';

/** A value that is derived from a group's columns. `make` runs, and reads columns, only if the cache lacks it. */
export async function cached<T>(
  rows: RowGroup,
  key: string,
  make: () => Promise<{ readonly value: T; readonly bytes: number }>,
): Promise<T> {
  const known = rows.known<T>(key);
  if (known) return known.value;
  const made = await make();
  return rows.derived(key, () => made);
}
