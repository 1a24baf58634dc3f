import { quoteIdentifier } from '@signaldb/duckdb';
import type { IcebergType } from '@signaldb/iceberg';
import type { TicketOf } from '@signaldb/protocol';
import type { TableColumn } from '../../columns/table-columns.ts';

/** A column in the form that a ticket has. */
export type TicketColumn = TicketOf<'share'>['columns'][number];

export function toTicketColumn({ name, fieldId, type, nested, shown }: TableColumn): TicketColumn {
  return {
    name,
    type,
    fieldId,
    nested,
    ...(shown && { shown: { type: shown.type, expression: shown.expression(quoteIdentifier(name)) } }),
  };
}

/** The result must keep its name, which is part of the expression that shows it. */
export function fromTicketColumn({ name, fieldId, type, nested, shown }: TicketColumn): TableColumn {
  return {
    name,
    fieldId,
    type,
    ...(nested !== undefined && { nested: nested as IcebergType }),
    ...(shown && { shown: { type: shown.type, expression: () => shown.expression } }),
  };
}
