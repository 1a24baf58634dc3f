/**
 * The kind of an error. Most are DuckDB's own classes (`exception_type`). This package adds:
 * `Closed` (used after close), `Busy` (the connection has an open result), `Interrupted` (aborted by its signal),
 * `Statement` (no statement, or several where one is expected), `Parameter` (missing, unknown or of an unsupported
 * type),
 * `Unsupported` (a type that Arrow can't represent here).
 */
export type DuckDbErrorKind =
  | 'Parser' | 'Binder' | 'Catalog' | 'Conversion' | 'Out of Range' | 'Invalid Input' | 'Permission' | 'IO' | 'Out of Memory'
  | 'Not implemented' | 'Constraint' | 'INTERNAL' | 'FATAL' | 'INTERRUPT' | 'Transaction' | 'Mismatch Type'
  | 'Closed' | 'Busy' | 'Interrupted' | 'Statement' | 'Parameter' | 'Unsupported'
  | (string & {}); // biome-ignore format: a table

/** A position in the SQL text: line and column (in characters) count from 1, the offset in UTF-16 units from 0. */
export interface SqlPosition {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
}

/**
 * The only error that this package throws intentionally. `details` come from DuckDB (candidates, error_subtype, name,
 * type).
 */
export class DuckDbError extends Error {
  override readonly name = 'DuckDbError';
  readonly kind: DuckDbErrorKind;
  readonly position?: SqlPosition;
  readonly details: Readonly<Record<string, string>>;

  constructor(
    kind: DuckDbErrorKind,
    message: string,
    position?: SqlPosition,
    details: Readonly<Record<string, string>> = {},
  ) {
    super(message);
    this.kind = kind;
    if (position !== undefined) this.position = position;
    this.details = details;
  }
}

/** Converts an error text of the library to an error. The text is JSON if the setting `errors_as_json` is on. */
export function parseError(text: string | null | undefined, sql?: string): DuckDbError {
  if (text === null || text === undefined || text === '') return new DuckDbError('Unknown', 'DuckDB gave no reason');
  const details = detailsOf(text);
  if (details === undefined) {
    const plain = /^(?<kind>[A-Za-z ]+?) Error: (?<message>[\s\S]*)$/.exec(text)?.groups;
    return new DuckDbError(plain?.kind ?? 'Unknown', plain?.message ?? text);
  }
  const { exception_type: kind = 'Unknown', exception_message: message = text, position, ...rest } = details;
  const place = position !== undefined && sql !== undefined ? positionOf(sql, Number(position)) : undefined;
  return new DuckDbError(kind === 'INTERRUPT' ? 'Interrupted' : kind, message, place, rest);
}

function detailsOf(text: string): Record<string, string> | undefined {
  const start = text.indexOf('{"exception_type"');
  if (start < 0) return undefined;
  try {
    return JSON.parse(text.slice(start)) as Record<string, string>;
  } catch {
    return undefined;
  }
}

/** DuckDB counts bytes of UTF-8; people and editors count characters. */
function positionOf(sql: string, byteOffset: number): SqlPosition | undefined {
  if (!Number.isInteger(byteOffset) || byteOffset < 0) return undefined;
  return positionAt(sql, Buffer.from(sql).subarray(0, byteOffset).toString().length);
}

/** The position with an offset in UTF-16 units. */
export function positionAt(sql: string, offset: number): SqlPosition {
  const before = sql.slice(0, offset);
  const line = before.slice(before.lastIndexOf('\n') + 1);
  return { offset, line: before.split('\n').length, column: [...line].length + 1 };
}
