import type { KeyValueListColumn } from '../attributes/key-value-list.ts';
import type { BoolColumn } from '../columns/bool.ts';
import type { Int32Column } from '../columns/int32.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import type { TableBuilder } from './table-builder.ts';

/** The columns that all tables of metrics have, and those of aggregated points. */
export function pointColumnsOf(table: TableBuilder) {
  return {
    name: table.column('name') as TextColumn,
    description: table.column('description') as TextColumn,
    unit: table.column('unit') as TextColumn,
    time: table.column('time') as WordsColumn,
    startTime: table.column('start_time') as WordsColumn,
    flags: table.column('flags') as WordsColumn,
    metadata: table.column('metadata') as KeyValueListColumn,
    temporality: table.columnOf('aggregation_temporality') as Int32Column | undefined,
    monotonic: table.columnOf('is_monotonic') as BoolColumn | undefined,
  };
}

export type PointColumns = Readonly<ReturnType<typeof pointColumnsOf>>;
