export { PromQLError, type PromQLErrorCode } from './errors.ts';
export type { Expression, ValueType } from './parse/ast.ts';
export { parseDuration } from './parse/lexer.ts';
export type { Matcher } from './parse/matcher.ts';
export { parseQuery, parseSelector } from './parse/parse.ts';
