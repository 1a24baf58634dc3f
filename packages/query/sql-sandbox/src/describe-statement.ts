import type { Connection } from '@signaldb/duckdb';
import { encodeSchemaBytes } from '@signaldb/flight/codec';
import { DataType, type Schema } from 'apache-arrow';
import { withDigits } from './column-digits.ts';
import { withEnumTexts } from './enum-texts.ts';
import type { DescriptionParts } from './process-messages.ts';

/** The type, columns and parameters of a statement, as clients see them. @throws DuckDbError */
export async function describeStatement(connection: Connection, sql: string): Promise<DescriptionParts> {
  const { statementType, schema, parameters } = await connection.describe(sql);
  const unresolved = parameters.fields.some((field) => DataType.isNull(field.type));
  const known = unresolved ? await schemaWithTexts(connection, sql, parameters, schema) : schema;
  return {
    statementType,
    schema: encodeSchemaBytes(withDigits(withEnumTexts(known))),
    parameters: encodeSchemaBytes(withEnumTexts(parameters)),
  };
}

/**
 * The columns of a query whose parameter types DuckDB can't determine. They are announced to clients as text, so the
 * columns are determined for text.
 */
async function schemaWithTexts(
  connection: Connection,
  sql: string,
  parameters: Schema,
  otherwise: Schema,
): Promise<Schema> {
  try {
    const none = `SELECT * FROM (${withoutEnd(sql)}\n) LIMIT 0`;
    const params = parameters.fields.map((field) => (DataType.isNull(field.type) ? '' : null));
    const result = await connection.query(none, { params, stream: false, statementTypes: ['SELECT'] });
    await result.close();
    return result.schema;
  } catch {
    return otherwise;
  }
}

/** A statement without trailing semicolons and white space. */
function withoutEnd(sql: string): string {
  let end = sql.length;
  while (end > 0 && '; \t\r\n'.includes(sql[end - 1]!)) end--;
  return sql.slice(0, end);
}
