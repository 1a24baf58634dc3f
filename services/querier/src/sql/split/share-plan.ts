import { hasDefault } from '@signaldb/iceberg';
import { type PlanRequest, type StatementPlan, schemaText, type TicketOf } from '@signaldb/protocol';
import { allTime, type TimeRange } from '@signaldb/query-kit/time';
import type { Schema } from 'apache-arrow';
import type { TableColumn } from '../../columns/table-columns.ts';
import type { OpenFiles } from '../../files/file-access.ts';
import { storedSource, type TableFile } from '../../files/table-file.ts';
import { readColumnsOf } from '../scan/read-columns.ts';
import { withRows } from '../scan/table-scan.ts';
import { fromTicketColumn, toTicketColumn } from '../schemas/ticket-columns.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { usedColumns } from '../statement/find-used-columns.ts';
import type { TableView } from '../table-view.ts';
import { shareOut } from './shares.ts';

/** The part of a table that a statement reads, as of one moment. */
export interface SharedTable {
  readonly name: string;
  readonly columns: readonly TableColumn[];
  readonly files: readonly TableFile[];
  readonly times: TimeRange;
}

/** Whether tickets can describe a table. They have no default values, name mapping, partitions or unreadable types. */
export const canBeShared = ({ columns, files }: Pick<SharedTable, 'columns' | 'files'>): boolean =>
  columns.every(({ field, unreadable }) => unreadable === undefined && !(field && hasDefault(field))) &&
  files.every(({ projection }) => projection?.isPlain ?? true);

/** The number of rows and bytes of several files. */
export function sizeOf(files: readonly TableFile[]): { readonly rows: number; readonly bytes: number } {
  return files.reduce((sum, { rows, bytes }) => ({ rows: sum.rows + rows, bytes: sum.bytes + bytes }), {
    rows: 0,
    bytes: 0,
  });
}

/**
 * Divides the rows of a statement into shares, each with some of the table’s files. Their total number is known if the
 * statement returns all rows.
 */
export function planOf(
  { tenant, sql, parameters, queryId, sharesMax }: PlanRequest,
  table: SharedTable,
  answer: { readonly schema: Schema; readonly hasAllRows: boolean },
): StatementPlan {
  const { rows, bytes } = sizeOf(table.files);
  return {
    schema: schemaText(answer.schema),
    shares: shareOut(table.files, sharesMax).map((files) => ({
      kind: 'share',
      tenant,
      sql,
      parameters,
      queryId,
      table: table.name,
      columns: table.columns.map(toTicketColumn),
      files: files.map((file) => ({ source: storedSource(file), rows: file.rows, bytes: file.bytes })),
      start: table.times.min,
      end: table.times.max,
    })),
    totalRecords: answer.hasAllRows ? rows : -1,
    totalBytes: answer.hasAllRows ? bytes : -1,
  };
}

/** The table of a share, with the files of that share. */
export function shareView(open: OpenFiles, ticket: TicketOf<'share'>, statement: CheckedStatement): Promise<TableView> {
  const files = ticket.files.map((file) => ({ ...file, times: allTime, hasTraceFilter: false }));
  const times = { min: ticket.start, max: ticket.end };
  const view = { name: ticket.table, columns: ticket.columns.map(fromTicketColumn), files: [], times };
  return withRows(open, view, { files, times }, readColumnsOf(statement, usedColumns(statement), view));
}
