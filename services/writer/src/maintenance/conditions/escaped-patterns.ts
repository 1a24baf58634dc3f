// A list, struct or map that is cast to text has backslashes before some characters, so a pattern with a name such as
// O'Brien or CORP\ada doesn't match it.
import { quoteLiteral } from '@signaldb/duckdb';
import { isWord, type Token, tokensOf } from '@signaldb/duckdb/syntax';

const inList = (text: string): string => text.replace(/[\\']/g, '\\$&');
/** The values of overflow columns, events and links are JSON. */
const inListOfJson = (text: string): string => inList(JSON.stringify(text).slice(1, -1));

/** Whether the token follows `::VARCHAR LIKE` or `AS VARCHAR) LIKE`, with or without NOT. */
function isPatternOfCast(token: Token, i: number, tokens: readonly Token[]): boolean {
  if (token.kind !== 'text' || !isWord(tokens[i - 1], 'LIKE', 'ILIKE')) return false;
  const operandEnd = isWord(tokens[i - 2], 'NOT') ? i - 3 : i - 2;
  const type = tokens[operandEnd]?.text === ')' ? operandEnd - 1 : operandEnd;
  const isCast = tokens[type - 1]?.text === ':' || isWord(tokens[type - 1], 'AS');
  return isCast && isWord(tokens[type], 'VARCHAR', 'TEXT', 'STRING');
}

/** Returns variants of a condition whose LIKE patterns have the backslashes that a cast to text adds to values. */
export function withEscapedPatterns(where: string): string[] {
  const tokens = [...tokensOf(where)];
  // With ESCAPE, a backslash in a pattern may mean something else.
  const patterns = tokens.filter((token, i) => isPatternOfCast(token, i, tokens) && !isWord(tokens[i + 1], 'ESCAPE'));
  const spellings = [inList, inListOfJson].map((spell) =>
    patterns.reduceRight((sql, { text, start, end }) => {
      const pattern = text.slice(1, -1).replaceAll("''", "'");
      return sql.slice(0, start) + quoteLiteral(spell(pattern)) + sql.slice(end);
    }, where),
  );
  return [...new Set(spellings)].filter((spelled) => spelled !== where);
}
