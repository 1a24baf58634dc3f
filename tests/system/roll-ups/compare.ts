const identityOf = (item: Record<string, unknown>): string =>
  JSON.stringify(item.metric ?? item.stream ?? item.labels ?? item);

/** Leaves out statistics, and sorts the lists that have no defined order. */
function comparable(key: string, value: unknown): unknown {
  if (['metrics', 'stats', 'chunks'].includes(key)) return undefined;
  if (!['result', 'series', 'data', 'values'].includes(key) || !Array.isArray(value)) return value;
  const keyed = value.map((item) => ({ item, id: identityOf(item) }));
  return keyed.sort((a, b) => (a.id < b.id ? -1 : 1)).map(({ item }) => item);
}

/** Sums of floating-point numbers depend on their order. Integers, and so times and counts, have to be equal. */
function isClose(a: number, b: number): boolean {
  return !(Number.isInteger(a) && Number.isInteger(b)) && Math.abs(a - b) <= 1e-12 * Math.max(1e-3, Math.abs(a));
}

function differenceAt(path: string, a: unknown, b: unknown): string | undefined {
  if (a === b) return undefined;
  if (!a || !b || typeof a !== 'object' || typeof b !== 'object')
    return isClose(Number(a), Number(b))
      ? undefined
      : `${path} is ${JSON.stringify(a)} instead of ${JSON.stringify(b)}`;
  for (const key of Object.keys({ ...a, ...b })) {
    const difference = differenceAt(`${path}.${key}`, Reflect.get(a, key), Reflect.get(b, key));
    if (difference) return difference;
  }
  return undefined;
}

/** The first difference between two responses in JSON, if they have any. */
export const differenceOf = (seen: string, expected: string): string | undefined =>
  differenceAt('response', JSON.parse(seen, comparable), JSON.parse(expected, comparable))?.slice(0, 500);
