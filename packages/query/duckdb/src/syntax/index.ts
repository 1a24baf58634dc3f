// SQL as text and as DuckDB's syntax tree. Nothing here loads DuckDB.
export { quoteIdentifier, quoteLiteral } from '../quote.ts';
export * from './folded-name.ts';
export * from './references.ts';
export * from './sql-tokens.ts';
export * from './syntax-tree.ts';
export * from './text-edits.ts';
export * from './with-scopes.ts';
