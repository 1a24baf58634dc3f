import { ParseError, type Position } from '@signaldb/query-kit/errors';

export type { Position };

const errorAt = (kind: string) => (at: Position, reason: string) =>
  new ParseError(`${kind} at line ${at.line}, col ${at.column}: ${reason}`, at);

export const parseError = errorAt('parse error');
export const typeError = errorAt('type error');
