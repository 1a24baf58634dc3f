// Rows that an account's selectors don't permit are hidden in the same way as deleted ones.
import { RemainingRows, type RowGroup } from '@signaldb/columns';
import { type Policy, readPermittedRows } from '@signaldb/query-kit/policy';
import type { TableFile } from '../files/table-file.ts';
import { readOnce } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

/** Gives a policy to each file of a table. The listing itself may be shared with other accounts' queries. */
export function restrictedTable(table: TableSnapshot, policy: Policy): TableSnapshot {
  const restrict = (files: readonly TableFile[]): TableFile[] => files.map((file) => ({ ...file, policy }));
  return {
    ...table,
    hasDeletes: true,
    files: restrict(table.files),
    uncommitted: restrict(table.uncommitted),
    manifests: table.manifests.map((manifest) => readOnce(manifest, () => manifest.files().then(restrict))),
  };
}

/** The rows of a group whose resources a policy permits. */
export async function withoutHiddenRows(group: RowGroup, policy: Policy | undefined): Promise<RowGroup> {
  if (!policy) return group;
  const permitted = await readPermittedRows(policy, group);
  const hidden = new Uint32Array(group.rows);
  let count = 0;
  for (let row = 0; row < permitted.length; row++) {
    hidden[count] = row;
    count += 1 - permitted[row]!;
  }
  return count === 0 ? group : new RemainingRows(group, hidden.subarray(0, count), policy.key);
}
