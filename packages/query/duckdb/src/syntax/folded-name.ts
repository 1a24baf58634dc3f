/**
 * A name as DuckDB compares it: it ignores the case of ASCII letters only. `toLowerCase` also makes a plain k of the
 * Kelvin sign, so it would take two names for one that DuckDB distinguishes.
 */
export const foldedName = (name: string): string => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

/**
 * The name among those of existing tables or views that a statement means: the one that is spelled like this, or else one
 * that differs only in case. Other engines can create `Orders` beside `orders`.
 */
export function findName(names: readonly string[], wanted: string): string | undefined {
  if (names.includes(wanted)) return wanted;
  const folded = foldedName(wanted);
  return names.find((name) => foldedName(name) === folded);
}
