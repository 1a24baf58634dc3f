import { columnByName, currentSchema, type NestedField, sqlTypesOf, type TableMetadata } from '@signaldb/iceberg';
import { hourColumn } from './column-definitions.ts';
import { retentionColumnProperty } from './retention-limits.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** The column that says when a row happened. */
export interface TimeColumn {
  readonly id: number;
  readonly name: string;
  readonly type: string;
  /** Whether each row has a value. */
  readonly isRequired: boolean;
  /** How many of its units are a millisecond. */
  readonly unitsPerMs: number;
  /** A value stands for times up to this much later: the hours of signals, and dates. */
  readonly spanMs: number;
}

/**
 * The time column of a table: the hour of a signal's rows; for a table of users, the column that the table's property
 * names, or else the only column by whose time it is partitioned. Undefined if there is none.
 */
export function timeColumnOf(metadata: TableMetadata, isSignal: boolean): TimeColumn | undefined {
  const schema = currentSchema(metadata);
  const name = isSignal ? hourColumn : metadata.properties[retentionColumnProperty];
  const field = name === undefined ? partitionedTime(metadata) : columnByName(schema, name);
  if (!field || typeof field.type !== 'string') return undefined;
  const { id, type } = field;
  const column = { id, name: field.name, type, isRequired: field.required };
  if (type === 'timestamp' || type === 'timestamptz')
    return { ...column, unitsPerMs: 1000, spanMs: isSignal ? hourMs : 0 };
  if (type === 'date') return { ...column, unitsPerMs: 1 / dayMs, spanMs: dayMs };
  const isNanoseconds =
    /^timestamp(tz)?_ns$/.test(type) ||
    (type === 'long' && /^TIMESTAMP(TZ)?_NS/.test(sqlTypesOf(metadata.properties)[id] ?? ''));
  return isNanoseconds ? { ...column, unitsPerMs: 1_000_000, spanMs: 0 } : undefined;
}

const timeTransforms = ['hour', 'day', 'month', 'year'];

function partitionedTime(metadata: TableMetadata): NestedField | undefined {
  const spec = metadata['partition-specs'].find((each) => each['spec-id'] === metadata['default-spec-id']);
  const sources = new Set(
    spec?.fields.flatMap((field) => (timeTransforms.includes(field.transform) ? [field['source-id']] : [])),
  );
  if (sources.size !== 1) return undefined;
  return currentSchema(metadata).fields.find(({ id }) => sources.has(id));
}
