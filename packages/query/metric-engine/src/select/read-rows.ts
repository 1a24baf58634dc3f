// Fetches the selected rows of a group.
import type { Codes, Columns } from '@signaldb/columns';
import type { PlannedGroup } from './plan.ts';
import { indexOf } from './point-groups.ts';

/** Columns that have the selected rows of a group. */
export interface FetchedRows {
  readonly columns: Columns;
  /** The row of the group with which the columns begin. */
  readonly firstRow: number;
  /** The rows at the positions that the pieces name. Absent if the positions are rows. */
  readonly order: Codes | undefined;
  readonly isAscending: boolean;
}

export async function fetchRows(
  { group, hasOrder, fromRow, toRow, isAscending }: PlannedGroup,
  paths: readonly string[],
  signal: AbortSignal | undefined,
): Promise<FetchedRows> {
  const { rows } = group;
  if (toRow - fromRow < rows.rows)
    return {
      columns: await rows.readRows(paths, fromRow, toRow, signal),
      firstRow: fromRow,
      order: undefined,
      isAscending,
    };
  const order = hasOrder ? (await indexOf(group, signal)).data.order : undefined;
  return { columns: await rows.read(paths, signal), firstRow: 0, order, isAscending };
}
