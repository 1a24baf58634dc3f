import { quoteIdentifier } from '@signaldb/duckdb';
import type { IcebergSchema } from '@signaldb/iceberg';
import { replacedValuesSql, successorIdOf } from '@signaldb/tables';
import { sqlType } from '../../files/foreign-files.ts';

/** A condition on stored rows in which a column has the values of those that it has replaced, as it does in queries. */
export function onShownValues(condition: string, { fields }: Pick<IcebergSchema, 'fields'>): string {
  const replaced = Map.groupBy(fields, ({ name }) => successorIdOf(name));
  const shown = fields.flatMap(({ id, name, type }) => {
    const older = replaced
      .get(id)
      ?.map((old) => replacedValuesSql(quoteIdentifier(old.name), sqlType(old.type), sqlType(type)));
    return older ? [{ name: quoteIdentifier(name), older: older.join(', ') }] : [];
  });
  if (shown.length === 0) return condition;
  const values = shown.map(({ name, older }) => `coalesce(${name}, ${older})`).join(', ');
  return `(SELECT (${condition}\n) FROM (SELECT ${values}) AS shown(${shown.map(({ name }) => name).join(', ')}))`;
}
