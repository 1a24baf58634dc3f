import type { SyntaxTree } from '@signaldb/duckdb';
import type { References, TextEdit, TreeNode } from '@signaldb/duckdb/syntax';
import type { BuiltinView } from '../builtins/views.ts';

/** A user's statement that was checked: it only reads tables of the tenant. */
export interface CheckedStatement {
  /**
   * The text to run. It is the given text, with unqualified names of tables. Positions in it are the same as in the
   * given text.
   */
  readonly sql: string;
  readonly isExplain: boolean;
  /** The tables that it reads, spelled as in the catalog. Includes those that built-in views and functions read. */
  readonly tables: readonly string[];
  /** How many tables it names. For each use of a view of the catalog, the tables that the view names are counted. */
  readonly namedTables: number;
  /** The built-in views that it reads. */
  readonly views: readonly BuiltinView[];
  /** The views of the catalog that it reads. Each comes after those that it reads itself. */
  readonly storedViews: readonly CheckedView[];
  /** The views of the information schema that it reads. */
  readonly schemaViews: readonly string[];
  /** All functions that it calls. */
  readonly functions: readonly string[];
  /** Whether some of them are SignalDB's own. */
  readonly usesBuiltins: boolean;
  /** Its syntax tree, which json_serialize_sql calls `node`. */
  readonly tree: TreeNode;
  readonly references: References;
  /** What each name in FROM stands for. Names that WITH defines are absent. */
  readonly meanings: ReadonlyMap<TreeNode, TableMeaning>;
  /** Set for the query of a rule, which runs at this Unix time and may name attributes that haven't occurred yet. */
  readonly ruleTimeMs?: number | undefined;
  /** The Unix time at which the tables of signals end, for a rule that is evaluated late. */
  readonly rowsUntilMs?: number | undefined;
  /** The Unix time at which the clock of another query is stopped, so that its bounds of time are exact. */
  readonly nowMs?: number;
  /** The TIMESTAMP_NS columns of the batches that come with a pipeline's query. */
  readonly nanosecondInputs?: readonly string[] | undefined;
}

export type TableMeaning =
  | { readonly kind: 'table'; readonly name: string }
  | { readonly kind: 'view'; readonly view: BuiltinView }
  | { readonly kind: 'stored'; readonly view: CheckedView }
  | { readonly kind: 'schema'; readonly view: string };

export interface StatementRules {
  readonly tenant: string;
  /** The names of the tenant's tables. */
  readonly tables: () => Promise<readonly string[]>;
  /** The names of the catalog's views. */
  readonly viewNames: () => Promise<readonly string[]>;
  /** The query of such a view. */
  readonly viewQuery: (name: string) => Promise<string>;
  readonly tablesMax: number;
  /** Parses SELECT statements. */
  readonly parse: (sql: string) => Promise<SyntaxTree>;
  /** Edits that a checked query needs in order to mean what its author means. */
  readonly editsOf?: (query: CheckedStatement) => Promise<readonly TextEdit[]>;
  /** The views that contain this query, outermost first. */
  readonly within?: readonly string[];
  readonly known?: KnownViews;
}

/** A view of the catalog whose query was checked: it only reads the tenant's tables. */
export interface CheckedView {
  readonly name: string;
  readonly query: CheckedStatement;
}

/** The views that a statement uses, by name. Each is checked once, however often it is used. */
export type KnownViews = Map<string, Promise<CheckedView>>;
