import { nodesOf, offsetOf, type TreeNode } from './syntax-tree.ts';

/** A table that a statement names. */
export interface NamedTable {
  /** With the outer schemas, if the name has more than three parts. */
  readonly catalog: string;
  readonly schema: string;
  readonly name: string;
  readonly alias: string;
  /** Its position, as an offset in bytes of UTF-8. It is 0 after DESCRIBE and TABLE, where the tree has none. */
  readonly offset: number;
  readonly node: TreeNode;
}

/** A function or column that a statement names. */
export interface Named<T> {
  readonly name: T;
  readonly offset: number;
  readonly node: TreeNode;
}

/** Everything to which a syntax tree refers. */
export interface References {
  readonly tables: readonly NamedTable[];
  /** The names that WITH defines, in lower case. */
  readonly withNames: ReadonlySet<string>;
  readonly tableFunctions: readonly Named<string>[];
  readonly functions: readonly Named<string>[];
  readonly columns: readonly Named<readonly string[]>[];
  /** The argument of SHOW: `"tables"`, `"databases"`, `__show_tables_expanded`, the name of a table, … */
  readonly shows: readonly string[];
  /** The arguments of DESCRIBE and SUMMARIZE. */
  readonly described: readonly TreeNode[];
}

/** Collects the references of a tree, in the order of the text. */
export function referencesOf(tree: unknown): References {
  const tables: NamedTable[] = [];
  const withNames = new Set<string>();
  const tableFunctions: Named<string>[] = [];
  const functions: Named<string>[] = [];
  const columns: Named<readonly string[]>[] = [];
  const shows: string[] = [];
  const described: TreeNode[] = [];
  const callsInFrom = new Set<TreeNode>();
  for (const node of nodesOf(tree)) {
    const offset = offsetOf(node) ?? 0;
    if (node.type === 'BASE_TABLE') {
      const path = node.qualified_name?.path ?? [];
      const [name = '', schema = ''] = path.toReversed();
      tables.push({ catalog: path.slice(0, -2).join('.'), schema, name, alias: node.alias ?? '', offset, node });
    } else if (node.type === 'TABLE_FUNCTION') {
      if (node.function) callsInFrom.add(node.function);
      tableFunctions.push({ name: String(node.function?.function_name), offset, node });
    } else if (node.type === 'SHOW_REF') {
      if (node.query && node.show_type !== 'SHOW') described.push(node);
      else shows.push(String(node.table_name));
    } else if (node.type === 'COLUMN_REF') {
      columns.push({ name: node.column_names ?? [], offset, node });
    } else if (typeof node.function_name === 'string' && !callsInFrom.has(node)) {
      functions.push({ name: node.function_name, offset, node });
    }
    for (const { key } of node.cte_map?.map ?? []) if (key !== undefined) withNames.add(key.toLowerCase());
  }
  tables.sort((a, b) => a.offset - b.offset);
  return { tables, withNames, tableFunctions, functions, columns, shows, described };
}
