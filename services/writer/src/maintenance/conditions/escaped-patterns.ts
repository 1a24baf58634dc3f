// A list, struct or map that is cast to text has backslashes before some characters, so a pattern with a name such as
// O'Brien or CORP\ada doesn't match it.
import { quoteLiteral } from '@signaldb/duckdb';
import { isWord, tokensOf } from '@signaldb/duckdb/syntax';

const inList = (text: string): string => text.replace(/[\\']/g, '\\$&');
/** The values of overflow columns, events and links are JSON. */
const inListOfJson = (text: string): string => inList(JSON.stringify(text).slice(1, -1));

/** If a condition casts to text, returns it with its patterns as such a cast spells them. Otherwise, returns nothing. */
export function withEscapedPatterns(where: string): string[] {
  const tokens = [...tokensOf(where)];
  if (!tokens.some((token) => isWord(token, 'VARCHAR', 'TEXT', 'STRING'))) return [];
  const patterns = tokens.filter(({ kind }, i) => kind === 'text' && isWord(tokens[i - 1], 'LIKE', 'ILIKE'));
  const spellings = [inList, inListOfJson].map((spell) =>
    patterns.reduceRight((sql, { text, start, end }) => {
      const pattern = text.slice(1, -1).replaceAll("''", "'");
      return sql.slice(0, start) + quoteLiteral(spell(pattern)) + sql.slice(end);
    }, where),
  );
  return [...new Set(spellings)].filter((spelled) => spelled !== where);
}
