import { DuckDbError, positionAt } from '@signaldb/duckdb';
import { statementStarts, type TreeNode } from '@signaldb/duckdb/syntax';
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { valueErrorHeader } from '@signaldb/protocol';
import type { QuerierConfig } from '../../config.ts';
import { plainMessage } from './error-message.ts';
import { guessPlace } from './error-position.ts';

/** What is known about a statement when it fails. */
export interface StatementAtHand {
  readonly sql: string;
  /** Absent until the statement is checked. */
  statement?: {
    readonly tree: TreeNode;
    readonly views: readonly unknown[];
    readonly storedViews: readonly unknown[];
    readonly usesBuiltins: boolean;
  };
  /** The columns of the tables that it reads. Absent until these are open. */
  columns?: readonly string[];
}

/** Creates an error with a position, which is given as an index in `sql`. */
export function invalidAt(sql: string, index: number, message: string, status: number = Status.INVALID_ARGUMENT) {
  const { line, column } = positionAt(sql, index);
  return new GrpcError(status, `line ${line}, column ${column}: ${message}`);
}

/** The same for an offset in bytes of UTF-8, as DuckDB's syntax trees have it. */
export const invalidAtByte = (sql: string, offset: number, message: string, status?: number): GrpcError =>
  invalidAt(sql, Buffer.from(sql).subarray(0, offset).toString().length, message, status);

const faults = new Set(['IO', 'Closed', 'Busy', 'Unknown', 'Interrupted']);
/** Kinds of errors that occur while rows are computed. Their position may be one in the text of a built-in function. */
const whileRunning = new Set(['Conversion', 'Out of Range', 'Invalid Input']);

/**
 * Converts an error of a user's SQL for clients, with its position and advice. Faults in the program stay as they are.
 */
export function sqlError(error: unknown, config: QuerierConfig, at: StatementAtHand): unknown {
  if (!(error instanceof DuckDbError)) return error;
  if (error.kind === 'Out of Memory') return new GrpcError(Status.RESOURCE_EXHAUSTED, tooLarge(error.message, config));
  if (faults.has(error.kind) && /No space left/i.test(error.message)) {
    return new GrpcError(
      Status.RESOURCE_EXHAUSTED,
      'the disk for intermediate results is full; try again when other queries have ended',
    );
  }
  if (error.kind === 'FATAL') {
    return new GrpcError(
      Status.UNAVAILABLE,
      'DuckDB failed and is restarting, because of this statement or another one of the tenant; try again',
    );
  }
  if (faults.has(error.kind)) return error;
  if (error.kind === 'Conversion' || error.kind === 'Out of Range') {
    const { code, details } = textError(error, at);
    return new GrpcError(code, details, new Metadata({ [valueErrorHeader]: 'true' }));
  }
  if (error.kind !== 'INTERNAL') return textError(error, at);
  const message = `this statement triggers an error in DuckDB; write it in another way (${firstLine(error.message)})`;
  return invalidAtByte(at.sql, placeOf(error, at), message);
}

/** The same for errors that certainly come from the text. */
export const textError = (error: DuckDbError, at: StatementAtHand): GrpcError =>
  invalidAtByte(at.sql, placeOf(error, at), plainMessage(error.message, error.details, { columns: at.columns ?? [] }));

function placeOf(error: DuckDbError, { sql, statement }: StatementAtHand): number {
  const { position, kind, message } = error;
  const hasOwnText = statement !== undefined && (statement.views.length > 0 || statement.usesBuiltins);
  // The position may be one in the query of a view.
  const isInText = !statement?.storedViews.length && position !== undefined && position.offset <= sql.length;
  if (isInText && !(hasOwnText && whileRunning.has(kind))) return Buffer.byteLength(sql.slice(0, position.offset));
  const start = Buffer.byteLength(sql.slice(0, statementStarts(sql)[0] ?? 0));
  return guessPlace(sql, message, statement?.tree, start);
}

function tooLarge(message: string, { sqlMemoryBytesMax, sqlSpillBytesMax }: QuerierConfig): string {
  const memory = `${sqlMemoryBytesMax} bytes of memory (setting querier.sqlMemoryBytesMax)`;
  const disk = `${sqlSpillBytesMax} bytes of disk (setting querier.sqlSpillBytesMax)`;
  const limit = /max_temp_directory_size|offload/.test(message)
    ? `the queries of this tenant need more than ${disk} and ${memory}`
    : `the queries of this tenant need more than ${memory}, and this part of the query can’t use the ${disk}`;
  return `${limit}; read fewer rows, raise the limit or memory.bytesMax, or try again when the tenant’s other queries have ended`;
}

const firstLine = (text: string): string => text.split('\n', 1)[0]!;
