// A list of plain values names no table and calls no function, so it needs no check. Its syntax tree would be fifty
// times as large as its text, and take longer to make than the rows.

/** A number, a string without a prefix, a keyword or a parameter. Every version of DuckDB reads these alike. */
const value = String.raw`(?:[-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?|(?:'[^']*')+|null|true|false|\?|\$\d+)`;
const blanks = String.raw`[ \t\r\n]*`;
const opening = new RegExp(String.raw`values${blanks}\(`, 'iy');
/** A value with what follows it: the next value of its row, the next row, or the end. */
const cell = new RegExp(String.raw`${blanks}${value}${blanks}(?:,|\)${blanks},${blanks}\(|\)$)`, 'iy');

/** Whether a query is nothing but `VALUES (…), (…)` with literals and parameters. */
export function isLiteralRows(query: string): boolean {
  opening.lastIndex = 0;
  if (!opening.test(query)) return false;
  cell.lastIndex = opening.lastIndex;
  while (cell.test(query)) if (cell.lastIndex === query.length) return query.endsWith(')');
  return false;
}
