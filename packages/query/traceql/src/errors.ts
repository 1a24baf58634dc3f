import { ParseError, type Position } from '@signaldb/query-kit/errors';

export type { Position };

export const typeError = (at: Position, reason: string): ParseError =>
  new ParseError(`type error at line ${at.line}, col ${at.column}: ${reason}`, at);
