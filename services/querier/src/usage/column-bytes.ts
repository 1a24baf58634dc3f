// How many stored bytes each column has, from the footers of the files.
import type { RowGroup } from '@signaldb/columns';
import { columnBytesRows } from '@signaldb/protocol';
import { nsPerMs } from '@signaldb/query-kit/time';
import { signalTableOf, signalTables } from '@signaldb/tables';
import type { TableFile } from '../files/table-file.ts';
import type { Answers } from '../query/answers.ts';
import { type ScanContext, scanTables } from '../row-groups/scan-tables.ts';

interface Period {
  readonly min: bigint;
  readonly max: bigint;
}

/** The share of a group's rows that lies in the period, if they are spread evenly over the group's times. */
function shareIn(period: Period, group: RowGroup, table: string): number {
  const { min, max } = group.range(signalTableOf(table)!.timeColumn) ?? period;
  const [from, to] = [min > period.min ? min : period.min, max < period.max ? max : period.max];
  return Math.max(0, Number(to - from + 1n) / Number(max - min + 1n));
}

/** Rows that are only in a writer's memory have no stored size yet. */
export const columnBytesAnswers = (context: ScanContext): Answers<'column_bytes'> => ({
  column_bytes({ tenant, startMs, endMs }, run) {
    const times = { min: BigInt(startMs) * nsPerMs, max: BigInt(endMs) * nsPerMs - 1n };
    const tables = signalTables.map(({ name }) => name);
    return scanTables(context, [{ tenant, tables, times }], run, async ([listed]) => {
      const sums = new Map<string, { table: string; column: string; bytes: number }>();
      const add = (table: string, group: RowGroup) => {
        const share = shareIn(times, group, table);
        for (const [column, bytes] of group.storedBytes?.() ?? []) {
          const key = `${table}/${column}`;
          const sum = sums.get(key) ?? sums.set(key, { table, column, bytes: 0 }).get(key)!;
          sum.bytes += share * bytes;
        }
      };
      await listed!.open({
        isWanted: ({ source }: TableFile) => source.kind !== 'batch',
        ofBatch: () => [],
        // It keeps no group, because the footers of a day may not fit into memory.
        async ofFile(_, open, table) {
          for (const group of (await open()).groups) add(table, group);
          return [];
        },
      });
      return [columnBytesRows.encode([...sums.values()].map((sum) => ({ ...sum, bytes: Math.round(sum.bytes) })))];
    });
  },
});
