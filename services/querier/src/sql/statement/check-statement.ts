import { DuckDbError, type SyntaxTree } from '@signaldb/duckdb';
import {
  ByteText,
  blankText,
  findName,
  foldedName,
  isNode,
  isWord,
  type NamedTable,
  namesOfWith,
  nodesOf,
  type References,
  referencesOf,
  statementStarts,
  type TextEdit,
  type Token,
  type TreeNode,
  tokensOf,
  withoutComments,
} from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';
import { builtinViewOf, scalarFunctionOf, tableFunctionOf } from '../builtins/builtins.ts';
import { catalogName } from '../builtins/catalog-name.ts';
import { builtinViews } from '../builtins/views.ts';
import { nearestName } from '../errors/nearest-name.ts';
import { invalidAt, invalidAtByte } from '../errors/sql-errors.ts';
import { schemaViewNames, schemaViewOf, sessionNameOf } from '../metadata/information-schema.ts';
import type { CheckedStatement, CheckedView, StatementRules, TableMeaning } from './checked-statement.ts';
import { checkView } from './checked-view.ts';
import { bareText, type CopiedText } from './copied-text.ts';
import { builtinTableFunctionNames, insteadOf, isFunctionRefused, isTableFunctionAllowed } from './function-rules.ts';
import { checkNodes } from './known-nodes.ts';
import { otherStatement } from './other-statements.ts';
import { showStatement } from './show-statement.ts';
import { withTablePlaces } from './table-places.ts';

/**
 * Checks a statement before any part of it is bound. It must be one SELECT (or FROM, VALUES, DESCRIBE, SHOW, SUMMARIZE,
 * which DuckDB treats alike), or an EXPLAIN of one. It may read existing tables, and use functions that only compute.
 * DuckDB's own parser reads the exact text that runs.
 * @throws GrpcError INVALID_ARGUMENT with the position; NOT_FOUND for a table that doesn't exist
 */
export async function checkStatement(given: string, rules: StatementRules): Promise<CheckedStatement> {
  const sql = withoutComments(given);
  // DuckDB can't serialize the query within an EXPLAIN, so the query is checked separately, at its position.
  const explain = explainOf(sql);
  const before = blankText(sql.slice(0, explain?.end ?? 0));
  const query = before + sql.slice(before.length);
  const tree = await parseSelect(query, rules, explain !== undefined);
  const references = withTablePlaces(query, referencesOf(tree));
  const shown = showStatement(query, tree, references.shows);
  if (shown !== undefined) return checkStatement(shown, rules);

  const { edits, ...first } = await checkReferences(query, tree, references, rules);
  const unqualified = await withEdits(first, edits, rules);
  const checked = await withEdits(unqualified, (await rules.editsOf?.(unqualified)) ?? [], rules);
  if (explain === undefined) return checked;
  const { text, start, end } = explain;
  return { ...checked, isExplain: true, sql: before.slice(0, start) + text + checked.sql.slice(end) };
}

/** Checks a text again after it was changed, so that the text that runs was checked itself. */
async function withEdits(
  query: CheckedStatement,
  changes: readonly TextEdit[],
  rules: StatementRules,
): Promise<CheckedStatement> {
  if (changes.length === 0) return query;
  const sql = new ByteText(query.sql).edited(changes);
  const tree = await parseSelect(sql, rules);
  const { edits, ...checked } = await checkReferences(sql, tree, referencesOf(tree), rules);
  const [edit] = edits;
  if (edit !== undefined) throw invalidAtByte(sql, edit.offset, unreadableName);
  return checked;
}

/** Checks everything to which a query refers. `edits` remove the qualifiers from the names of tables. */
async function checkReferences(
  sql: string,
  tree: TreeNode,
  references: References,
  rules: StatementRules,
): Promise<CheckedStatement & { readonly edits: readonly TextEdit[] }> {
  checkCalls(sql, references, rules.tablesMax);

  const known = references.tables.length > 0 ? await rules.tables() : [];
  const stored = await storedViewsOf(references, known, rules);
  const names = { tables: known, views: stored, withNames: references.withNames, ofWith: namesOfWith(tree) };
  const meanings = new Map<TreeNode, TableMeaning>();
  for (const table of references.tables) {
    if (isNode(table.node.at_clause)) throw invalidAtByte(sql, table.offset, noTimeTravel);
    const meaning = meaningOf(table, names, rules.tenant, sql);
    if (meaning !== undefined) meanings.set(table.node, meaning);
  }
  const found = [...meanings.values()];
  const storedViews = new Set(
    found.flatMap((meaning) => (meaning.kind === 'stored' ? [...meaning.view.query.storedViews, meaning.view] : [])),
  );
  const queries = [...storedViews].map(({ query }) => query);
  const namedTables = found.reduce(
    (sum, meaning) => sum + (meaning.kind === 'stored' ? meaning.view.query.namedTables : 0),
    references.tables.length,
  );
  if (namedTables > rules.tablesMax) throw tooManyTables(namedTables, rules.tablesMax);
  const views = new Set([
    ...found.flatMap((meaning) => (meaning.kind === 'view' ? [meaning.view] : [])),
    ...queries.flatMap((query) => query.views),
  ]);
  const functions = new Set([
    ...[...references.functions, ...references.tableFunctions].map(({ name }) => name.toLowerCase()),
    ...queries.flatMap((query) => query.functions),
  ]);
  const tables = [
    ...new Set([
      ...found.flatMap((meaning) => (meaning.kind === 'table' ? [meaning.name] : [])),
      ...queries.flatMap((query) => query.tables),
      ...[...views].map(({ reads }) => reads),
      ...[...functions].flatMap((name) => tableFunctionOf(name)?.reads ?? []),
    ]),
  ];
  checkDistinct([...tables, ...[...storedViews].map(({ name }) => name)]);
  return {
    sql,
    edits: references.tables.some(({ schema }) => schema !== '') ? qualifierEdits(sql, references, meanings) : [],
    isExplain: false,
    tables,
    namedTables,
    views: [...views],
    storedViews: [...storedViews],
    schemaViews: [
      ...new Set([
        ...found.flatMap((meaning) => (meaning.kind === 'schema' ? [meaning.view] : [])),
        ...queries.flatMap((query) => query.schemaViews),
      ]),
    ],
    functions: [...functions],
    usesBuiltins: [...functions].some((name) => tableFunctionOf(name) ?? scalarFunctionOf(name)),
    tree,
    references,
    meanings,
  };
}

/** The views of the catalog that names mean if they are neither tables nor built-in views. The keys are these names. */
async function storedViewsOf(
  { tables, withNames }: References,
  known: readonly string[],
  rules: StatementRules,
): Promise<ReadonlyMap<string, CheckedView>> {
  const taken = new Set(known.map(foldedName));
  const open = new Set(
    tables
      .filter(({ schema }) => schema.toLowerCase() !== 'information_schema')
      .map(({ name }) => name)
      .filter((name) => !taken.has(foldedName(name)) && !builtinViewOf(name) && !schemaViewOf(name)),
  );
  const found = new Map<string, CheckedView>();
  if (open.size === 0) return found;
  const shared = { ...rules, known: rules.known ?? new Map() };
  const names = await rules.viewNames();
  for (const wanted of open) {
    const name = findName(names, wanted);
    if (name === undefined) continue;
    try {
      found.set(wanted, await checkView(name, shared, checkStatement));
    } catch (error) {
      // If WITH defines the same name, the statement may not read the view at all.
      if (!withNames.has(foldedName(name))) throw error;
    }
  }
  return found;
}

/** The EXPLAIN at the beginning of a statement, with its options. Undefined if there is none. */
function explainOf(sql: string): (CopiedText & { readonly end: number }) | undefined {
  const tokens = tokensOf(sql);
  const next = (): Token | undefined => tokens.next().value || undefined;
  let token = next();
  if (!isWord(token, 'EXPLAIN')) return undefined;
  const found: Token[] = [];
  for (; token !== undefined; token = next()) {
    if (found.length > 0 && !isWord(token, ...explainWords)) break;
    found.push(token);
  }
  if (token?.text === '(') {
    const options = [token];
    for (const option of tokens) if (options.push(option) && option.depth === token.depth) break;
    if (isWord(options[1], ...explainWords)) found.push(...options);
  }
  return { ...bareText(sql, found), end: found.at(-1)!.end };
}

const explainWords = ['ANALYZE', 'ANALYSE', 'FORMAT', 'VERBOSE'];

async function parseSelect(sql: string, rules: StatementRules, isExplained = false): Promise<TreeNode> {
  let tree: SyntaxTree;
  try {
    tree = await rules.parse(sql);
  } catch (error) {
    if (!(error instanceof DuckDbError) || error.kind !== 'Statement') throw error;
    if (!/Only SELECT/.test(error.message)) throw new DuckDbError('Parser', error.message);
    const [start = 0] = statementStarts(sql);
    const message = isExplained ? 'EXPLAIN supports only queries (SELECT)' : otherStatement(sql.slice(start));
    throw invalidAt(sql, start, message);
  }
  const [statement, second] = tree.statements;
  if (statement === undefined) throw invalidAt(sql, 0, 'the text contains no statement');
  if (second !== undefined) {
    const index = statementStarts(sql)[1] ?? 0;
    throw invalidAt(sql, index, `one statement at a time, not ${tree.statements.length}; run them separately`);
  }
  const { node } = statement as { readonly node: TreeNode };
  checkNodes(sql, node);
  return node;
}

/** Refuses functions that do more than compute, and too many tables. */
function checkCalls(sql: string, { tables, tableFunctions, functions }: References, tablesMax: number): void {
  const named = tables.length + tableFunctions.length;
  if (named > tablesMax) throw tooManyTables(named, tablesMax);
  for (const { name, offset } of tableFunctions) {
    if (isTableFunctionAllowed(name)) continue;
    const nearest = nearestName(name, builtinTableFunctionNames);
    const advice = nearest === undefined ? insteadOf(name) : `did you mean ${nearest}?`;
    throw invalidAtByte(sql, offset, `the table function ${name} is not available; ${advice}`);
  }
  for (const { name, offset } of functions) {
    if (isFunctionRefused(name)) throw invalidAtByte(sql, offset, `the function ${name} is not available`);
  }
}

/** DuckDB can't have two tables or views whose names differ only in case. */
function checkDistinct(names: readonly string[]): void {
  const known = new Map<string, string>();
  for (const name of names) {
    const other = known.get(foldedName(name));
    if (other !== undefined)
      throw new GrpcError(
        Status.INVALID_ARGUMENT,
        `one statement can’t read both ${other} and ${name}, because SQL ignores case in names; rename one of them`,
      );
    known.set(foldedName(name), name);
  }
}

const tooManyTables = (named: number, tablesMax: number): GrpcError =>
  new GrpcError(
    Status.INVALID_ARGUMENT,
    `the statement names ${named} tables, more than ${tablesMax} (setting querier.sqlTablesMax)`,
  );

/** The names that a statement may use in FROM. */
interface KnownNames {
  readonly tables: readonly string[];
  readonly views: ReadonlyMap<string, CheckedView>;
  readonly withNames: ReadonlySet<string>;
  /** The places where a name stands for what WITH defines. */
  readonly ofWith: ReadonlySet<TreeNode>;
}

/** What a name in FROM stands for. Undefined for a name that WITH defines. */
function meaningOf(
  { catalog, schema, name, offset, node }: NamedTable,
  known: KnownNames,
  tenant: string,
  sql: string,
): TableMeaning | undefined {
  const isCatalogOurs = catalog === '' || catalog.toLowerCase() === catalogName;
  if (schema.toLowerCase() === 'information_schema' && isCatalogOurs) {
    if (schemaViewNames.includes(name.toLowerCase())) return { kind: 'schema', view: name.toLowerCase() };
    throw invalidAtByte(
      sql,
      offset,
      `there is no table ${[catalog, schema, name].filter((part) => part !== '').join('.')}${adviceOn(name, schemaViewNames, `information_schema has ${schemaViewNames.join(', ')}`)}`,
      Status.NOT_FOUND,
    );
  }
  const sessionView = schema === '' && catalog === '' ? schemaViewOf(name) : undefined;
  if (sessionView !== undefined) return { kind: 'schema', view: sessionView };
  // A single qualifier may also be the catalog.
  const schemas = ['', 'main', tenant.toLowerCase(), ...(catalog === '' ? [catalogName] : [])];
  const isOurs = isCatalogOurs && schemas.includes(schema.toLowerCase());
  if (isOurs) {
    // Within its own definition, a name that WITH defines may stand for the table.
    const table = findName(known.tables, name);
    if (table !== undefined) return { kind: 'table', name: table };
    const view = builtinViewOf(name);
    if (view !== undefined) return { kind: 'view', view };
    const stored = known.views.get(name);
    if (stored !== undefined) return { kind: 'stored', view: stored };
    if (schema === '' && catalog === '' && known.ofWith.has(node)) return undefined;
  }
  const full = [catalog, schema, name].filter((part) => part !== '').join('.');
  const advice = adviceOn(
    name,
    [...known.tables, ...builtinViews.map((view) => view.name), ...known.withNames].filter((other) => other !== name),
    'SHOW TABLES lists all tables',
  );
  throw invalidAtByte(sql, offset, `there is no table ${full}${advice}`, Status.NOT_FOUND);
}

function adviceOn(name: string, known: readonly string[], otherwise: string): string {
  const nearest = nearestName(name, known);
  return nearest === undefined ? `; ${otherwise}` : `; did you mean ${nearest}?`;
}

const noTimeTravel =
  'SQL reads the rows that a table has now, without AT; read older snapshots through the Iceberg catalog, for example with Spark, Trino or PyIceberg';
const unreadableName = 'write this name without its catalog and schema';

/**
 * Replaces the qualifiers of tables and of their columns by blanks, because a session has the tenant's tables without
 * qualifiers.
 */
function qualifierEdits(
  sql: string,
  references: References,
  meanings: ReadonlyMap<TreeNode, TableMeaning>,
): readonly TextEdit[] {
  const text = new ByteText(sql);
  const length = (offset: number, parts: number, withDot: boolean): number => {
    const found = text.nameLength(offset, parts, withDot);
    if (found === undefined) throw invalidAtByte(sql, offset, unreadableName);
    return found;
  };
  return [...tableEdits(length, references, meanings), ...columnEdits(length, references)];
}

/**
 * The length in bytes of the given number of parts of the name at an offset.
 * @throws GrpcError if the name can't be read
 */
type NameLength = (offset: number, parts: number, withDot: boolean) => number;

/** Views of the information schema get the names that they have in the session. */
function tableEdits(
  length: NameLength,
  references: References,
  meanings: ReadonlyMap<TreeNode, TableMeaning>,
): TextEdit[] {
  const inShow = new Set([...nodesOf(references.described)].filter(({ type }) => type === 'BASE_TABLE'));
  return references.tables.flatMap(({ catalog, schema, alias, name, offset, node }) => {
    const qualifiers = (catalog === '' ? 0 : 1) + (schema === '' ? 0 : 1);
    if (qualifiers === 0) return [];
    const meaning = meanings.get(node);
    if (meaning?.kind !== 'schema') return [{ offset, length: length(offset, qualifiers, true), text: '' }];
    const session = sessionNameOf(meaning.view);
    const text = alias === '' && !inShow.has(node) ? `${session} AS ${name}` : session;
    return [{ offset, length: length(offset, qualifiers + 1, false), text }];
  });
}

function columnEdits(length: NameLength, { tables, columns }: References): TextEdit[] {
  const qualified = tables
    .filter(({ schema }) => schema !== '')
    .flatMap(({ catalog, schema, name }) => [[schema, name], ...(catalog === '' ? [] : [[catalog, schema, name]])]);
  return columns.flatMap(({ name: path, offset }) => {
    const prefix = qualified.find(
      (parts) => path.length > parts.length && parts.every((part, i) => part.toLowerCase() === path[i]!.toLowerCase()),
    );
    return prefix === undefined ? [] : [{ offset, length: length(offset, prefix.length - 1, true), text: '' }];
  });
}
