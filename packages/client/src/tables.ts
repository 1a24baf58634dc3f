import type { FlightClient } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type Action,
  type AlterTableRequest,
  alterTable,
  callAction,
  createTable,
  type DescribedTable,
  describeTable,
  dropTable,
  listTables,
  schemaOfText,
  schemaText,
  type TableChanges,
} from '@signaldb/protocol/client';
import { Schema } from 'apache-arrow';

/** The name of an Arrow type. Others are `decimal128(10, 2)`, `fixed_size_binary[16]` and `list<utf8>`, for example. */
export type ColumnType =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'uint8'
  | 'uint16'
  | 'uint32'
  | 'uint64'
  | 'float'
  | 'double'
  | 'utf8'
  | 'binary'
  | 'date32'
  | 'timestamp[us]'
  | 'timestamp[us, UTC]'
  | (string & {});

/**
 * The columns of a table with their types: `{ id: 'int64', name: 'utf8' }`. An Arrow schema also has columns that can't be
 * null, and structs.
 */
export type Columns = Schema | Readonly<Record<string, ColumnType>>;

/** How Iceberg derives a partition from a column's value. */
export type PartitionTransform =
  'identity' | 'year' | 'month' | 'day' | 'hour' | `bucket[${number}]` | `truncate[${number}]`;

export interface CreateTableOptions {
  /**
   * The column or columns that name a row: a row that is written replaces the one with the same key. Without it, the table
   * keeps every row.
   */
  readonly primaryKey?: string | readonly string[];
  /** Divides the rows into files by the values of columns: `{ time: 'day' }`. */
  readonly partitionBy?: Readonly<Record<string, PartitionTransform>>;
  /** Does nothing if there is a table with this name. */
  readonly ifNotExists?: boolean;
  /** Drops a table with this name first. */
  readonly orReplace?: boolean;
}

/** Changes that take effect together; docs/send/flight.md describes them. Columns are dropped and renamed first. */
export interface AlterTableChanges extends Omit<TableChanges, 'schemaJson' | 'schemaIpc'> {
  /** Columns to add, and columns that get a wider type. */
  readonly columns?: Columns;
}

export interface TableDescription extends Omit<DescribedTable, 'schemaIpc'> {
  readonly schema: Schema;
}

/** The tables of a tenant. A name may have the tenant in front: `default.users`. */
export interface Tables {
  create(name: string, columns: Columns, options?: CreateTableOptions): Promise<void>;
  /** Changes columns, partitions, properties or the name, while writes and queries go on. */
  alter(name: string, changes: AlterTableChanges): Promise<void>;
  describe(name: string): Promise<TableDescription>;
  list(): Promise<readonly string[]>;
  drop(name: string, options?: { readonly ifExists?: boolean }): Promise<void>;
}

export function createTables(flight: FlightClient): Tables {
  const call = async <Request, Result>(action: Action<Request, Result>, request: Request): Promise<Result> => {
    const [result] = await callAction(flight, action, request);
    if (result === undefined) throw new GrpcError(Status.INTERNAL, `the server didn't answer ${action.type}`);
    return result;
  };
  return {
    async create(name, columns, { primaryKey, partitionBy = {}, ifNotExists = false, orReplace = false } = {}) {
      const request = {
        name,
        ...schemaOf(columns),
        ...(primaryKey !== undefined && { primaryKey: [primaryKey].flat(), tableType: 'primary_key' as const }),
        partitionSpec: { fields: partitionFields(partitionBy, columns) },
        orReplace,
      };
      await call(createTable, request).catch(unless(ifNotExists, Status.ALREADY_EXISTS));
    },
    async alter(name, { columns, ...changes }) {
      await call(alterTable, { name, ...changes, ...(columns && schemaOf(columns)) });
    },
    async describe(name) {
      const { schemaIpc, ...description } = await call(describeTable, { name });
      return { ...description, schema: schemaOfText(schemaIpc) };
    },
    async list() {
      return (await call(listTables, {})).tables;
    },
    async drop(name, { ifExists = false } = {}) {
      await call(dropTable, { name }).catch(unless(ifExists, Status.NOT_FOUND));
    },
  };
}

/** Ignores errors with this status if `isExpected`. */
function unless(isExpected: boolean, status: number): (error: unknown) => void {
  return (error) => {
    if (!isExpected || !(error instanceof GrpcError) || error.code !== status) throw error;
  };
}

function schemaOf(columns: Columns): Pick<AlterTableRequest, 'schemaJson' | 'schemaIpc'> {
  if (columns instanceof Schema) return { schemaIpc: schemaText(columns) };
  return { schemaJson: { fields: Object.entries(columns).map(([name, type]) => ({ name, type })) } };
}

function partitionFields(partitionBy: Readonly<Record<string, PartitionTransform>>, columns: Columns) {
  const names = columns instanceof Schema ? columns.names : Object.keys(columns);
  return Object.entries(partitionBy).map(([column, transform]) => {
    const place = names.indexOf(column);
    if (place < 0)
      throw new GrpcError(
        Status.INVALID_ARGUMENT,
        `partitionBy: there is no column "${column}", only ${names.join(', ')}`,
      );
    return { sourceId: place + 1, transform };
  });
}
