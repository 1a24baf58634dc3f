import { GrpcError, Status } from '@signaldb/grpc';
import {
  CommandStatementIngest_TableDefinitionOptions_TableExistsOption as Exists,
  CommandStatementIngest_TableDefinitionOptions_TableNotExistOption as Missing,
} from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import type { CommandMessage } from './command.ts';

/** The table for the rows, and what to do if it exists or is missing. */
export interface IngestRequest {
  readonly catalog?: string;
  readonly schema?: string;
  readonly table: string;
  /** Whether the table belongs to the session and is dropped with it. */
  readonly temporary: boolean;
  /** What to do if the table is missing: `fail` means NOT_FOUND. */
  readonly ifMissing: 'create' | 'fail';
  /** What to do if the table exists: `fail` means ALREADY_EXISTS. */
  readonly ifExists: 'append' | 'replace' | 'fail';
  readonly transaction?: Uint8Array;
  /** Options whose meaning the server defines. */
  readonly options: Readonly<Record<string, string>>;
}

/** ADBC's names for common combinations. */
export type IngestMode = 'create' | 'append' | 'replace' | 'create_append';

const modes = {
  create: { ifMissing: 'create', ifExists: 'fail' },
  append: { ifMissing: 'fail', ifExists: 'append' },
  replace: { ifMissing: 'create', ifExists: 'replace' },
  create_append: { ifMissing: 'create', ifExists: 'append' },
} as const satisfies Record<IngestMode, Pick<IngestRequest, 'ifMissing' | 'ifExists'>>;

const missing = { create: Missing.TABLE_NOT_EXIST_OPTION_CREATE, fail: Missing.TABLE_NOT_EXIST_OPTION_FAIL } as const;
const exists = {
  fail: Exists.TABLE_EXISTS_OPTION_FAIL,
  append: Exists.TABLE_EXISTS_OPTION_APPEND,
  replace: Exists.TABLE_EXISTS_OPTION_REPLACE,
} as const;

const nameOf = <Name extends string>(options: Record<Name, number>, number: number | undefined): Name | undefined =>
  (Object.keys(options) as Name[]).find((name) => options[name] === number);

type Wire = CommandMessage<'CommandStatementIngest'>;

/** Throws GrpcError INVALID_ARGUMENT if a name or an option is missing, because the protocol defines no defaults. */
export function ingestFromWire(command: Wire): IngestRequest {
  const { catalog, schema, table, temporary, transactionId, options } = command;
  if (table === '') throw new GrpcError(Status.INVALID_ARGUMENT, 'the ingest names no table');
  const ifMissing = nameOf(missing, command.tableDefinitionOptions?.ifNotExist);
  const ifExists = nameOf(exists, command.tableDefinitionOptions?.ifExists);
  if (!ifMissing || !ifExists) {
    const option = ifMissing ? 'if_exists (FAIL, APPEND or REPLACE)' : 'if_not_exist (CREATE or FAIL)';
    throw new GrpcError(Status.INVALID_ARGUMENT, `the ingest's table_definition_options lack ${option}`);
  }
  return {
    ...(catalog !== undefined && { catalog }),
    ...(schema !== undefined && { schema }),
    table,
    temporary,
    ifMissing,
    ifExists,
    ...(transactionId?.length && { transaction: transactionId }),
    options,
  };
}

/** The command for an ingest in one of ADBC's modes. */
export function ingestToWire(request: Omit<IngestRequest, 'ifMissing' | 'ifExists'>, mode: IngestMode): Wire {
  const { ifMissing, ifExists } = modes[mode];
  return {
    table: request.table,
    catalog: request.catalog,
    schema: request.schema,
    temporary: request.temporary,
    transactionId: request.transaction && Buffer.from(request.transaction),
    options: { ...request.options },
    tableDefinitionOptions: { ifNotExist: missing[ifMissing], ifExists: exists[ifExists] },
  };
}
