import type { CallContext } from '@signaldb/flight';
import type { Schema } from 'apache-arrow';
import type { SqlType } from './xdbc-types.ts';

export interface SchemaEntry {
  readonly catalog?: string;
  readonly schema: string;
}

export interface TableEntry {
  readonly catalog?: string;
  readonly schema?: string;
  readonly table: string;
  /** `TABLE`, `VIEW`, … */
  readonly type: string;
  /** The table's columns. Use `withColumnMetadata` for details. Needed only if the filter requests them. */
  readonly columns?: Schema;
}

/**
 * The requested tables. Implementations may return more, because the result is filtered again. Patterns have the syntax
 * of LIKE.
 */
export interface TableFilter {
  /** If absent, any catalog matches; if empty, tables without a catalog. */
  readonly catalog?: string | undefined;
  readonly schemaPattern?: string | undefined;
  readonly tablePattern?: string | undefined;
  readonly types: readonly string[];
  readonly includeColumns: boolean;
}

/** A table by name. Without a catalog or schema, any is accepted; an empty one stands for tables that have none. */
export interface TableName {
  readonly catalog?: string | undefined;
  readonly schema?: string | undefined;
  readonly table: string;
}

export interface PrimaryKeyColumn extends KeyColumn {
  /** The position in the key, starting with 1. */
  readonly sequence: number;
  readonly keyName?: string;
}

export interface KeyColumn {
  readonly catalog?: string;
  readonly schema?: string;
  readonly table: string;
  readonly column: string;
}

/** What happens to rows with a foreign key when the row that they refer to is changed or deleted. */
export type ForeignKeyRule = 'CASCADE' | 'RESTRICT' | 'SET_NULL' | 'NO_ACTION' | 'SET_DEFAULT';

/** One column of a foreign key, and the column that it refers to. */
export interface ForeignKeyColumn {
  /** The column that the key refers to. */
  readonly primary: KeyColumn;
  /** The column with the reference. */
  readonly foreign: KeyColumn;
  /** The position in the key, starting with 1. */
  readonly sequence: number;
  readonly foreignKeyName?: string;
  readonly primaryKeyName?: string;
  /** Default NO_ACTION. */
  readonly updateRule?: ForeignKeyRule;
  readonly deleteRule?: ForeignKeyRule;
}

/** Describes the database. Answers may have any order; they are filtered and sorted as the protocol requires. */
export interface SqlMetadata {
  catalogs(context: CallContext): Promise<readonly string[]>;
  schemas(context: CallContext): Promise<readonly SchemaEntry[]>;
  tables(filter: TableFilter, context: CallContext): Promise<readonly TableEntry[]>;
  /** Default: TABLE and VIEW. */
  tableTypes?(context: CallContext): Promise<readonly string[]>;
  /** The types of the server's SQL. Default: those of a modern analytical engine. */
  readonly types?: readonly SqlType[];
  /** The primary keys of the tables with this name. Default: none. */
  primaryKeys?(table: TableName, context: CallContext): Promise<readonly PrimaryKeyColumn[]>;
  /** The foreign keys that refer to `primary` and belong to `foreign`, as far as these are given. Default: none. */
  foreignKeys?(
    tables: { readonly primary?: TableName; readonly foreign?: TableName },
    context: CallContext,
  ): Promise<readonly ForeignKeyColumn[]>;
}
