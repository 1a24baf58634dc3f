import { isWord, type Token, tokensOf } from '@signaldb/duckdb/syntax';
import { Status } from '@signaldb/grpc';
import { invalidAt } from '../errors/sql-errors.ts';

const word = /\bdefault\s*\./i;

/**
 * Replaces `default.` before names by blanks. `default` is the schema of the default tenant, but for DuckDB it is a
 * reserved word unless it is quoted. Positions in the text stay the same.
 * @throws GrpcError NOT_FOUND if the tenant is another one
 */
export function withoutDefaultSchema(sql: string, tenant: string): string {
  if (!word.test(sql)) return sql;
  let plain = '';
  let before: Token | undefined;
  let schema: Token | undefined;
  for (const token of tokensOf(sql)) {
    if (schema && token.text === '.') {
      const message = `there is no schema default; yours is ${tenant}, and you can leave it out`;
      if (tenant !== 'default') throw invalidAt(sql, schema.start, message, Status.NOT_FOUND);
      plain +=
        sql.slice(plain.length, schema.start) + ' '.repeat(schema.text.length) + sql.slice(schema.end, token.start);
      plain += ' ';
    }
    schema = isWord(token, 'DEFAULT') && before?.text !== '.' ? token : undefined;
    before = token;
  }
  return plain + sql.slice(plain.length);
}
