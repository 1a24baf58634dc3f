import { quoteIdentifier } from '@signaldb/duckdb';
import type { IcebergType } from '@signaldb/iceberg';
import type { TicketOf } from '@signaldb/protocol';
import type { TableColumn } from '../../columns/table-columns.ts';

/** A column in the form that a ticket has. */
export type TicketColumn = TicketOf<'share'>['columns'][number];

export function toTicketColumn({ name, fieldId, type, field, shown }: TableColumn): TicketColumn {
  return {
    name,
    type,
    fieldId,
    nested: typeof field?.type === 'object' ? field.type : undefined,
    ...(shown && { shown: { type: shown.type, expression: shown.expression(quoteIdentifier(name)) } }),
  };
}

/** The result must keep its name, which is part of the expression that shows it. */
export function fromTicketColumn({ name, fieldId, type, nested, shown }: TicketColumn): TableColumn {
  return {
    name,
    fieldId,
    type,
    ...(nested !== undefined && { field: { id: fieldId ?? -1, name, required: false, type: nested as IcebergType } }),
    ...(shown && { shown: { type: shown.type, expression: () => shown.expression } }),
  };
}
