import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Connection, type Database, openDatabase } from '../index.ts';
import { nameOf, statementStarts, tokensOf, withoutComments } from './sql-tokens.ts';
import type { TreeNode } from './syntax-tree.ts';

let database: Database;
let connection: Connection;
beforeAll(() => {
  database = openDatabase({ threads: 1 });
  connection = database.connect();
});
afterAll(() => database.close());

/** The values that DuckDB finds in a SELECT of constants. */
async function constants(sql: string): Promise<unknown[]> {
  const { statements } = await connection.parse(sql);
  const { node } = statements[0] as { node: { select_list: TreeNode[] } };
  return node.select_list.map(({ literal }) => (literal!.kind === 'STRING' ? literal!.text : Number(literal!.text)));
}

describe('tokens', () => {
  it.each<[sql: string, values: unknown[], tokens: string[]]>([
    ["SELECT 'it''s' -- '\n, 2", ["it's", 2], ['SELECT', "'it''s'", ',', '2']],
    ['SELECT 1 --x\r, 2', [1, 2], ['SELECT', '1', ',', '2']],
    ['SELECT 1 --x\u2028, 2', [1], ['SELECT', '1']],
    ['/* /* */ , 3 */ SELECT 1 /*/*/**/*/*/, 2', [1, 2], ['SELECT', '1', ',', '2']],
    ["SELECT E'a\\'b', 'c\\'", ["a'b", 'c\\'], ['SELECT', "E'a\\'b'", ',', "'c\\'"]],
    ["SELECT E'a' --'\n 'b\\', 2", ['ab\\', 2], ['SELECT', "E'a'", "'b\\'", ',', '2']],
    ["SELECT 1 AS `'--``/*`, 2", [1, 2], ['SELECT', '1', 'AS', "`'--``/*`", ',', '2']],
    ['SELECT $é$x$$$é$, $$$a$$', ['x$$', '$a'], ['SELECT', '$é$x$$$é$', ',', '$$$a$$']],
    ['SELECT 1/**/, 2', [1, 2], ['SELECT', '1', ',', '2']],
  ])('are those of DuckDB: %j', async (sql, values, tokens) => {
    expect(await constants(sql)).toEqual(values);
    expect([...tokensOf(sql)].map(({ text }) => text)).toEqual(tokens);
  });

  it('reach to the end where they have none', () => {
    for (const open of ["'a", '"a', "E'a\\'", '$a$ $b$', '/* /* */', '--']) {
      const tokens = [...tokensOf(`1 ${open} 2`)];
      expect(tokens.length).toBeLessThan(3);
      expect(tokens.at(-1)!.end).toBe(tokens.length === 1 ? 1 : `1 ${open} 2`.length);
    }
  });

  it('stand for names', () => {
    expect([...tokensOf('a "b""`" `c``"` 1')].map(nameOf)).toEqual(['a', 'b"`', 'c`"', undefined]);
  });

  it('say where statements begin', () => {
    expect(statementStarts(' ;/* ; */ a;b --;\n;; $$;$$')).toEqual([10, 12, 21]);
  });
});

it('comments and blanks beyond ASCII become plain blanks, and places stay', async () => {
  const sql = "\ufeffSELECT\u00a0'\u2003--' /* \u3000 \n*/,\u20032 -- '";
  const plain = " SELECT '\u2003--'      \n  , 2     ";
  expect(withoutComments(sql)).toBe(plain);
  expect(await constants(plain)).toEqual(await constants(sql));
  expect(withoutComments('SELECT é')).toBe('SELECT é');
});
