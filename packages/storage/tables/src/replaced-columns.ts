// Iceberg can't change a column from long to double or string. So a derived table gets a new column of the wider type,
// and the old one keeps its values under a name that points to the new one. SQL shows the two as one column.

const suffix = /__\d+_replaced_by_(\d+)$/;

/** The name of a column whose later values are in the column with the field id `successorId`. */
export const replacedName = (
  { name, id }: { readonly name: string; readonly id: number },
  successorId: number,
): string => `${name.replace(suffix, '')}__${id}_replaced_by_${successorId}`;

/** The field id of the column that has replaced the column of this name, if any. */
export function successorIdOf(name: string): number | undefined {
  const id = suffix.exec(name)?.[1];
  return id === undefined ? undefined : Number(id);
}

/** The columns without those whose values another one shows. */
export const withoutReplaced = <Column extends { readonly name: string; readonly id: number }>(
  columns: readonly Column[],
): Column[] =>
  columns.filter(({ name }) => {
    const successor = successorIdOf(name);
    return successor === undefined || !columns.some(({ id }) => id === successor);
  });

/** SQL for the values of a replaced column in the SQL type of its successor. As strings, structs and lists are JSON. */
export const replacedValuesSql = (column: string, type: string, successorType: string): string =>
  successorType === 'VARCHAR' && /^(STRUCT|MAP)|\]$/.test(type)
    ? `to_json(${column})::VARCHAR`
    : `TRY_CAST(${column} AS ${successorType})`;
