import type { DatabaseSettings, Parameter, StatementType } from '@signaldb/duckdb';
import type { ChainedScan, ChainedTable } from '@signaldb/duckdb/chained-queries';
import { DuckDbError } from '@signaldb/duckdb/error';

/** A statement that runs once for each row of parameters. */
export interface StatementRun {
  /** The expected type. Statements of other types are refused. */
  readonly type: StatementType;
  readonly sql: string;
  readonly params: readonly (readonly Parameter[])[];
}

/** The work on a query's connection before the query itself. */
export interface FirstRuns {
  /** Temporary tables, with their rows as the parts of an Arrow IPC stream. They are created before the views. */
  readonly tables?: readonly { readonly name: string; readonly rows: readonly Uint8Array[] }[];
  readonly runs: readonly StatementRun[];
  /** A query whose rows are returned as a whole, as JSON. */
  readonly inspect?: string | undefined;
}

/** What the process knows of a windowed table. */
export interface WindowedTableParts extends ChainedTable {
  readonly name: string;
}

/** A scan has read its window, and needs the next one or none. */
export interface WindowRequest {
  readonly type: 'next-window' | 'scan-end';
  readonly scan: ChainedScan;
}

/** The messages to the process that runs a tenant's SQL. All except the first and last belong to a call. */
export type ToProcess =
  | { readonly type: 'open'; readonly settings: DatabaseSettings; readonly residentBytesMax: number }
  | { readonly type: 'limit'; readonly residentBytesMax: number }
  | { readonly type: 'parse'; readonly id: number; readonly sql: string }
  | {
      readonly type: 'query';
      readonly id: number;
      readonly views: readonly string[];
      readonly windowed: readonly WindowedTableParts[];
      readonly sql: string;
      readonly params: readonly Parameter[];
      /** The query's lane in the file of rows. No other query uses it meanwhile. */
      readonly lane: number;
      readonly first?: Omit<FirstRuns, 'tables'> | undefined;
      /** The rows of these tables are in the first slot of the lane. */
      readonly tables: readonly { readonly name: string; readonly bytes: number }[];
    }
  | {
      readonly type: 'describe';
      readonly id: number;
      readonly views: readonly string[];
      readonly statements: readonly string[];
    }
  /** The response to `next-window`: a query of the window's rows, or undefined after the last one. */
  | { readonly type: 'window'; readonly id: number; readonly sql: string | undefined }
  /** A slot was read and can be filled again. */
  | { readonly type: 'taken'; readonly id: number }
  /** Cancels a call. If it continues for longer than `graceMs`, and uses as much CPU time, the process is ended. */
  | { readonly type: 'cancel'; readonly id: number; readonly graceMs: number };

/** The messages that begin a call. */
export type Call = Extract<ToProcess, { type: 'parse' | 'describe' | 'query' }>;

/** The parts of a DuckDB error. */
export type ErrorParts = Pick<DuckDbError, 'kind' | 'message' | 'position' | 'details'>;

/** Schemas are serialized as in Flight. */
export interface DescriptionParts {
  readonly statementType: StatementType;
  readonly schema: Uint8Array;
  readonly parameters: Uint8Array;
}

/** The messages from the process, which sends them in lists. */
export type FromProcess =
  /** The process has started. */
  | { readonly type: 'opened' }
  | { readonly type: 'parsed'; readonly id: number; readonly tree: string }
  | { readonly type: 'described'; readonly id: number; readonly descriptions: readonly DescriptionParts[] }
  /** The rows of the query `inspect`. */
  | { readonly type: 'inspected'; readonly id: number; readonly rows: readonly unknown[] }
  /** The schema as a Flight message. */
  | { readonly type: 'schema'; readonly id: number; readonly statementType: string; readonly schema: Uint8Array }
  /** The Flight messages of a batch are in a slot of the query's lane. */
  | { readonly type: 'batch'; readonly id: number; readonly slot: number; readonly lengths: readonly number[] }
  | (WindowRequest & { readonly id: number })
  | { readonly type: 'end'; readonly id: number }
  | { readonly type: 'error'; readonly id: number; readonly error: ErrorParts }
  /** The memory of the process, sent when it has changed. */
  | { readonly type: 'resident'; readonly bytes: number }
  /** The process has exceeded its memory limit and ends. */
  | { readonly type: 'memory' };

/** The types of statements, according to DuckDB, that a user's query may have. Others are refused. */
export const queryTypes: readonly StatementType[] = ['SELECT', 'EXPLAIN'];

/** The file descriptor of the file for rows, see row-slots.ts. */
export const rowsFd = 4;

/** The parts of an error. If it doesn't come from DuckDB, its kind is `Unknown`. */
export function errorParts(error: unknown): ErrorParts {
  if (error instanceof DuckDbError) {
    const { kind, message, position, details } = error;
    return { kind, message, details, ...(position && { position }) };
  }
  return { kind: 'Unknown', message: error instanceof Error ? error.message : String(error), details: {} };
}

export const errorOf = ({ kind, message, position, details }: ErrorParts): DuckDbError =>
  new DuckDbError(kind, message, position, details);
