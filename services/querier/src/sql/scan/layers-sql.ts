// Makes a statement of a subquery, by cutting out its text.
import { quoteIdentifier, type SyntaxTree } from '@signaldb/duckdb';
import { nodesOf, offsetOf, tokensOf } from '@signaldb/duckdb/syntax';
import type { Layer } from './select-layers.ts';

type Parse = (sql: string) => Promise<SyntaxTree>;

const shapeOf = (tree: unknown): string =>
  JSON.stringify(tree, (key, value) =>
    key.startsWith('query_location') || key === 'named_param_map' ? undefined : value,
  );

/** The text within the innermost parentheses around all nodes of a layer. */
function enclosedText({ select, within: { sql, tree } }: Layer): string | undefined {
  if (select === tree) return sql;
  // A join by a comma may have the position 0.
  const offsets = [...nodesOf(select)].flatMap((node) => offsetOf(node) || []).sort((a, b) => a - b);
  const [first, last] = [offsets[0], offsets.at(-1)].map(
    (offset) => Buffer.from(sql).toString('utf8', 0, offset).length,
  );
  const starts: number[] = [];
  for (const { text, end } of tokensOf(sql)) {
    if (text === '(') starts.push(end);
    const start = text === ')' ? starts.pop() : undefined;
    if (start !== undefined && start <= first! && end > last!) return sql.slice(start, end - 1);
  }
  return undefined;
}

/** Only a text that has the checked syntax tree may run. */
async function checkedText(layer: Layer, parse: Parse): Promise<string | undefined> {
  const text = enclosedText(layer);
  const parsed = text === undefined ? [] : (await parse(text)).statements;
  return shapeOf(parsed) === shapeOf([{ node: layer.select }]) ? text : undefined;
}

/** The numbers of the parameters in some layers. */
const parametersOf = (layers: readonly Layer[]): Set<number> =>
  new Set(
    [...nodesOf(layers.map(({ select }) => select))].flatMap((node) =>
      node.class === 'PARAMETER' ? Number(node.identifier) : [],
    ),
  );

/** How many of the statement's first parameters the result of `layersSql` takes. */
export const parameterCount = (layers: readonly Layer[]): number => parametersOf(layers).size;

/** A statement with the rows of the first layer. Undefined if its text isn't found. @throws DuckDbError */
export async function layersSql(layers: readonly Layer[], parse: Parse): Promise<string | undefined> {
  const top = layers[0]!;
  const parameters = parametersOf(layers);
  if (![...parameters].every((number) => number <= parameters.size)) return undefined;
  const covered = new Set<unknown>();
  let sql: string | undefined;
  for (const layer of layers) {
    if (layer.within !== top.within || covered.has(layer.select)) continue;
    for (const node of nodesOf(layer.select)) covered.add(node);
    const text = await checkedText(layer, parse);
    if (text === undefined) return undefined;
    sql = layer === top ? text : `WITH ${quoteIdentifier(layer.name!)} AS (${text}) FROM (${sql})`;
  }
  // Any other name might mean something else outside its statement.
  const sources = new Set(layers.map(({ select }) => select.from_table));
  return top.within.references.tables.every(({ node }) => sources.has(node) || !covered.has(node)) ? sql : undefined;
}
