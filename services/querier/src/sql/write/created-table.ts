import { quoteLiteral } from '@signaldb/duckdb';
import { isWord, tokensOf } from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';
import { SchemaError, storeColumns } from '@signaldb/iceberg';
import type { Sandbox, SandboxResult, SessionStep, StatementRun } from '@signaldb/sql-sandbox';
import { DataType, Field, FixedSizeBinary, Schema } from 'apache-arrow';
import type { AlterStatement } from './alter-statement.ts';
import type { CreateStatement, CreateViewStatement } from './write-statement.ts';
import type { RunText } from './write-text.ts';
import { runText, targetName, targetSql } from './write-text.ts';

/** SQL that describes the target table: a row for each column and constraint. */
const targetInspection = `
  SELECT name, type, NOT "notnull" AS nullable, dflt_value AS text, NULL::VARCHAR[] AS columns
  FROM pragma_table_info(${quoteLiteral(targetSql)})
  UNION ALL
  SELECT NULL, constraint_type, NULL, constraint_text, constraint_column_names
  FROM duckdb_constraints() WHERE table_name = ${quoteLiteral(targetName)}`;

interface InspectedRow {
  /** Null for a constraint. */
  readonly name: string | null;
  readonly type: string;
  readonly nullable: boolean | null;
  /** A constraint, or the default of a column. */
  readonly text: string | null;
  readonly columns: readonly string[] | null;
}

/** Runs a statement that creates the target table. The result has its rows, and what `createdColumns` needs. */
export function createTarget(
  sandbox: Sandbox,
  text: RunText,
  {
    setup,
    params,
    signal,
  }: Pick<StatementRun, 'params'> & { readonly setup: readonly SessionStep[]; readonly signal: AbortSignal },
): Promise<SandboxResult> {
  const first = { runs: [{ type: 'CREATE', sql: text.sql, params }], inspect: targetInspection } as const;
  return sandbox
    .query(setup, `FROM ${targetSql}`, [], signal, first)
    .catch((error) => Promise.reject(text.errorOf(error)));
}

/** The columns of a new table, and those of its primary key. */
export interface TableColumns {
  readonly schema: Schema;
  readonly primaryKey: readonly string[];
}

/**
 * Runs a CREATE or ALTER statement on the target table, to find out what its columns are.
 * @param setup SQL that makes the tables of a view's query visible
 * @throws GrpcError INVALID_ARGUMENT if the table has something that isn't supported
 */
export async function createColumns(
  sandbox: Sandbox,
  statement: CreateStatement | CreateViewStatement | AlterStatement,
  { setup, query }: { readonly setup: readonly string[]; readonly query?: string } = { setup: [] },
): Promise<TableColumns> {
  const { signal } = new AbortController();
  const created = await createTarget(sandbox, runText(statement, query), { setup, params: [[]], signal });
  for await (const _ of created.batches) {
    // The table has no rows, but the query ends only when its result was read.
  }
  return createdColumns(created);
}

/**
 * The columns of a table that DuckDB has created, from the result of `createTarget`.
 * @throws GrpcError INVALID_ARGUMENT if the table has something that isn't supported
 */
export function createdColumns({ inspected, schema }: Pick<SandboxResult, 'inspected' | 'schema'>): TableColumns {
  const { columns = [], constraints = [] } = Object.groupBy(inspected as InspectedRow[], ({ name }) =>
    name === null ? 'constraints' : 'columns',
  );
  for (const { type, text } of constraints) {
    if (type === 'NOT NULL' || type === 'PRIMARY KEY') continue;
    throw refused(`the constraint ${text} isn’t supported; use NOT NULL and PRIMARY KEY only`);
  }
  for (const column of columns) {
    if (column.text === null) continue;
    throw refused(
      `column "${column.name}": defaults and generated columns aren’t supported (${column.text}); set the value in INSERT`,
    );
  }
  const primaryKey = constraints.flatMap(({ type, columns: keys }) => (type === 'PRIMARY KEY' ? keys! : []));
  return {
    schema: storable(new Schema(schema.fields.map((field, i) => columnField(field, columns[i]!)))),
    primaryKey,
  };
}

/** Returns the schema if tables can store its columns. @throws GrpcError INVALID_ARGUMENT that names the first column that they can't store */
export function storable(schema: Schema): Schema {
  try {
    storeColumns(schema);
  } catch (error) {
    if (error instanceof SchemaError) throw refused(error.message);
    throw error;
  }
  return schema;
}

const uuid = new Map([
  ['ARROW:extension:name', 'arrow.uuid'],
  ['ARROW:extension:metadata', ''],
]);

function columnField(field: Field, created: InspectedRow): Field {
  const tokens = [...tokensOf(created.type)];
  if (tokens.some((token, i) => isWord(token, 'ENUM') && tokens[i + 1]?.text === '('))
    throw refused(
      `column "${field.name}" is of type ${created.type}: ENUM isn’t supported; use VARCHAR, which is stored as compactly`,
    );
  // A name of a struct's field may be such a word too, but a type follows it.
  const texts = tokens.filter(
    (token, i) => isWord(token, 'VARCHAR', 'JSON', 'UUID') && [undefined, ',', ')', '['].includes(tokens[i + 1]?.text),
  );
  const areUuids = texts.map((token) => isWord(token, 'UUID'));
  return withUuids(new Field(field.name, field.type, created.nullable === true), areUuids);
}

/** DuckDB returns UUIDs as text. `areUuids` says for each text in the field whether it is one, and is used up. */
function withUuids(field: Field, areUuids: boolean[]): Field {
  const { name, type, nullable } = field;
  if (DataType.isUtf8(type)) return areUuids.shift() ? new Field(name, new FixedSizeBinary(16), nullable, uuid) : field;
  if (!type.children?.length) return field;
  const children = type.children.map((child: Field) => withUuids(child, areUuids));
  return field.clone({ type: Object.assign(Object.create(Object.getPrototypeOf(type)), type, { children }) });
}

const refused = (message: string): GrpcError => new GrpcError(Status.INVALID_ARGUMENT, message);
