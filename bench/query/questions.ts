/**
 * Returns a query with the same answer that was never asked before. Each pair of braces gets a condition that every
 * span meets, and that differs for each `n`.
 */
export function variantOf(q: string, n: number): string {
  const always = `name != "none-${n}"`;
  return q.replace(/\{\s*([^{}]*?)\s*\}/g, (_, condition) => `{ ${condition && `(${condition}) && `}${always} }`);
}
