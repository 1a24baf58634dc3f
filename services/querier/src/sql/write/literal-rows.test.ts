import { expect, it } from '@jest/globals';
import { isLiteralRows } from './literal-rows.ts';

it.each([
  'VALUES (1)',
  "values(-1.5e3, 'it''s', '', NULL, true),\n  ( ?, $2, 'a), (b', '\\', +0 )",
  "VALUES ('(SELECT 1)', '--')",
  `VALUES ('${"a''".repeat(100_000)}')`,
  `VALUES ${Array(20_000).fill("(1, 'a')")}`,
])('takes rows of literals: %#', (query) => expect(isLiteralRows(query)).toBe(true));

it.each([
  'SELECT 1',
  'VALUES ()',
  'VALUES (1,',
  'VALUES (1), (',
  "VALUES ('a)",
  'VALUES (now())',
  'VALUES (a)',
  'VALUES (nullif(1, 2))',
  'VALUES (1, (FROM t))',
  'VALUES (1), (FROM t)',
  'VALUES (1) UNION ALL (FROM t)',
  'VALUES (1)\n; VALUES (2)',
  String.raw`VALUES (e'\', ', (FROM t), '\', ')`,
  String.raw`VALUES (1e'\')`,
  'VALUES ($a$, $a$)',
  'VALUES (1 /* */)',
  'VALUES (--1\n)',
])('leaves %j to the parser', (query) => expect(isLiteralRows(query)).toBe(false));
