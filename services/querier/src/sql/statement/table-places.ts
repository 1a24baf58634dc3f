// The syntax tree has no position for a name after DESCRIBE, SUMMARIZE or TABLE. In `alias: name`, it has the alias's.
import {
  isWord,
  type NamedTable,
  nameOf,
  offsetOf,
  type References,
  type Token,
  tokensOf,
} from '@signaldb/duckdb/syntax';

/** The parts of the qualified name that begins at a token, joined by dots. */
function pathAt(tokens: readonly Token[], first: number): string {
  const parts = [nameOf(tokens[first])];
  for (let at = first + 1; tokens[at]?.text === '.'; at += 2) parts.push(nameOf(tokens[at + 1]));
  return Buffer.from(parts.join('.'), 'latin1').toString();
}

const pathOf = ({ catalog, schema, name }: NamedTable): string => [catalog, schema, name].filter(Boolean).join('.');

/** Gives each table the position at which its name begins. */
export function withTablePlaces(sql: string, references: References): References {
  const isMisplaced = ({ node, alias }: NamedTable) => offsetOf(node) === undefined || (alias && sql.includes(':'));
  if (!references.tables.some(isMisplaced)) return references;
  const tokens = [...tokensOf(Buffer.from(sql).toString('latin1'))];
  const afterAlias = new Map<number, number | undefined>();
  const afterKeyword: number[] = [];
  for (const [i, token] of tokens.entries()) {
    if (tokens[i + 1]?.text === ':') afterAlias.set(token.start, tokens[i + 2]?.start);
    if (isWord(token, 'DESCRIBE', 'DESC', 'SUMMARIZE', 'TABLE') && tokens[i - 1]?.text !== '.')
      afterKeyword.push(i + 1);
  }
  const byPath = Map.groupBy(afterKeyword, (i) => pathAt(tokens, i));
  const tables = references.tables.map((table) => {
    const known = offsetOf(table.node);
    const found = known === undefined ? tokens[byPath.get(pathOf(table))?.shift() ?? -1]?.start : afterAlias.get(known);
    return { ...table, offset: found ?? table.offset };
  });
  return { ...references, tables: tables.sort((a, b) => a.offset - b.offset) };
}
