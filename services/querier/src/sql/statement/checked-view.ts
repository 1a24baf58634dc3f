import { DuckDbError, quoteIdentifier } from '@signaldb/duckdb';
import { nodesOf } from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';
import { textError } from '../errors/sql-errors.ts';
import type { CheckedStatement, CheckedView, StatementRules } from './checked-statement.ts';

/** Views may read other views, up to this depth. */
const depthMax = 16;

type CheckStatement = (sql: string, rules: StatementRules) => Promise<CheckedStatement>;

/** Checks the query of a view as if the user had written it. Throws a GrpcError that names the view. */
export function checkView(name: string, rules: StatementRules, checkStatement: CheckStatement): Promise<CheckedView> {
  const { within = [], known }: StatementRules = rules;
  const path = [...within, name].join(' → ');
  if (within.includes(name)) throw refused(`the view ${name} reads itself: ${path}`);
  if (within.length === depthMax) throw refused(`views are nested deeper than ${depthMax}: ${path}`);
  const found = known?.get(name) ?? check(name, { ...rules, within: [...within, name] }, checkStatement);
  known?.set(name, found);
  return found;
}

async function check(name: string, rules: StatementRules, checkStatement: CheckStatement): Promise<CheckedView> {
  try {
    const sql = await rules.viewQuery(name);
    const query = await checkStatement(sql, rules).catch((error: unknown) => {
      throw error instanceof DuckDbError && error.kind === 'Parser' ? textError(error, { sql }) : error;
    });
    if (query.isExplain) throw refused('its query is an EXPLAIN');
    if (hasParameters(query)) throw refused('its query has parameters');
    return { name, query };
  } catch (error) {
    if (!(error instanceof GrpcError) || error.details.startsWith('the view ')) throw error;
    throw new GrpcError(error.code, `the view ${name} can’t be read: ${error.details}`, undefined, { cause: error });
  }
}

export const hasParameters = ({ tree }: CheckedStatement): boolean =>
  [...nodesOf(tree)].some((node) => node.class === 'PARAMETER');

const refused = (message: string) => new GrpcError(Status.INVALID_ARGUMENT, message);

/**
 * Without the lookbehind, the time would grow with the square of the number of blanks, and a query may have many of
 * them.
 */
const end = /(?<![\s;])[\s;]+$/;

/** SQL that creates a view in a session. The session must already have everything that the view reads. */
export const createCheckedView = ({ name, query }: CheckedView): string =>
  `CREATE TEMP VIEW ${quoteIdentifier(name)} AS SELECT * FROM (${query.sql.replace(end, '')}\n)`;
