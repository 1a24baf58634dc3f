// Lets a query find the rows that retention is going to remove.
import type { IcebergSchema } from '@signaldb/iceberg';
import type { TableRetention } from '@signaldb/protocol/admin-actions';
import { signalTableOf } from '@signaldb/tables';
import { parseCondition } from '../../retention-condition.ts';
import { sqlOf } from '../conditions/retention-test.ts';
import { stagesOf } from './expire-rows.ts';

/** Iceberg's names of the types of SQL that a condition can test. */
const icebergTypes = [
  [/^VARCHAR$/, 'string'],
  [/^BOOLEAN$/, 'boolean'],
  [/^(U?(TINY|SMALL|BIG)INT|U?INTEGER|FLOAT|DOUBLE)$/, 'double'],
] as const;

/**
 * For each age of a signal's table, SQL that is true for the rows which are removed at that age.
 * @param columns the SQL type of each column, by its name
 */
export function expiredSql(
  { table, ageMsMax = Infinity, defaultAgeMsMax = ageMsMax, conditions = [] }: TableRetention,
  columns: ReadonlyMap<string, string>,
): { readonly ageMs: number; readonly where: string }[] {
  const fields = [...columns].map(([name, sqlType], id) => {
    const type = icebergTypes.find(([pattern]) => pattern.test(sqlType))?.[1] ?? 'binary';
    return { id, name, type, required: false };
  });
  const schema: IcebergSchema = { type: 'struct', 'schema-id': 0, fields };
  const rules = conditions.map(({ condition: where, ageMsMax: ageMs = Infinity }) => ({
    ageMs,
    where,
    condition: parseCondition(where),
    onlyKeeps: false,
  }));
  const stages = stagesOf({ defaultMs: defaultAgeMsMax, rules }, (predicate) =>
    sqlOf(predicate, schema, signalTableOf(table)!, new Set()),
  );
  return Number.isFinite(ageMsMax) ? [...stages, { ageMs: ageMsMax, where: 'TRUE' }] : stages;
}
