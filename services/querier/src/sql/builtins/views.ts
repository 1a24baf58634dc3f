import { quoteIdentifier } from '@signaldb/duckdb';
import { derivedColumn } from '@signaldb/loki-streams';
import { signalViews } from '@signaldb/tables';
import { type ShownColumn, selectList } from '../../columns/shown-columns.ts';
import { ifEnded } from './durations.ts';
import { severity } from './log-content.ts';

/** A view that exists in every session, unless the tenant has a table of the same name. */
export interface BuiltinView {
  readonly name: string;
  readonly reads: string;
  readonly comment: string;
  /** The TIMESTAMP column whose conditions also apply to the table’s own time. */
  readonly timeColumn?: string;
  /** Creates the view's columns from those of its table. */
  readonly columns: (stored: readonly ShownColumn[]) => readonly ShownColumn[];
  /** The SQL after FROM. */
  readonly from: string;
}

const column = (name: string, type: string, expression: string, comment: string): ShownColumn => ({
  name,
  fieldId: undefined,
  type,
  expression,
  comment,
});

/** Columns that are the same as in the table. */
function asStored(stored: readonly ShownColumn[], names: readonly string[]): ShownColumn[] {
  return names.flatMap((name) => {
    const found = stored.find((candidate) => candidate.name === name);
    return found === undefined ? [] : [{ ...found, expression: quoteIdentifier(name) }];
  });
}

const attributeColumn = /^(span|log|resource|scope)\./;

/** Columns of attributes. */
function attributesOf(stored: readonly ShownColumn[]): ShownColumn[] {
  const names = stored.map(({ name }) => name).filter((name) => attributeColumn.test(name));
  return asStored(stored, names);
}

const timestamp = (ns: string): string => `make_timestamp(${ns} // 1000)`;
const plainMap = `MAP(VARCHAR, VARCHAR)`;

/**
 * SQL that converts attributes to a map of plain texts. If a key is repeated, the first one counts, because a map can't
 * have a key twice.
 */
function mapOf(attributes: string): string {
  const sorted = `list_sort(list_transform(${attributes}, lambda a, i: {'key': a.key, 'place': i, 'value': ${textOf}}))`;
  const first = `list_transform([${sorted}], lambda s: list_filter(s, lambda a, i: i = 1 OR s[i - 1].key <> a.key))[1]`;
  return `map_from_entries(list_transform(${first}, lambda a: {'key': a.key, 'value': a.value}))`;
}
const textOf = `coalesce(a.value ->> '$.stringValue', a.value ->> '$.intValue', a.value ->> '$.doubleValue', a.value ->> '$.boolValue', a.value)`;

const kinds =
  "CASE kind WHEN 1 THEN 'internal' WHEN 2 THEN 'server' WHEN 3 THEN 'client' WHEN 4 THEN 'producer' WHEN 5 THEN 'consumer' ELSE 'unspecified' END";
const statuses = "CASE status_code WHEN 1 THEN 'ok' WHEN 2 THEN 'error' ELSE 'unset' END";

export const builtinViews: readonly BuiltinView[] = [
  {
    name: 'spans',
    reads: signalViews.get('spans')!,
    comment:
      'The table traces in types for people: times as TIMESTAMP (UTC), durations in milliseconds, kinds and statuses as words',
    timeColumn: 'start_time',
    from: 'traces',
    columns: (stored) => [
      ...asStored(stored, ['trace_id', 'span_id', 'parent_span_id', 'service_name', 'name']),
      column('kind', 'VARCHAR', kinds, 'internal, server, client, producer, consumer or unspecified'),
      column('start_time', 'TIMESTAMP', timestamp('start_time'), 'When the span began, UTC'),
      column('end_time', 'TIMESTAMP', ifEnded(timestamp('end_time')), 'When the span ended, UTC'),
      column('duration_ms', 'DOUBLE', ifEnded('duration_ns / 1e6'), 'How long it took, in milliseconds'),
      column('status', 'VARCHAR', statuses, 'ok, error or unset'),
      ...asStored(stored, ['status_message', 'scope_name']),
      ...attributesOf(stored),
    ],
  },
  {
    name: 'span_events',
    reads: signalViews.get('span_events')!,
    comment: 'Events of spans, one row an event',
    from: '(SELECT trace_id, span_id, service_name, name AS span_name, unnest(events) AS event FROM traces WHERE events IS NOT NULL)',
    columns: (stored) => [
      ...asStored(stored, ['trace_id', 'span_id', 'service_name']),
      column('span_name', 'VARCHAR', 'span_name', 'Name of the span’s operation'),
      column('time', 'TIMESTAMP', timestamp('event.time'), 'When it happened, UTC'),
      column('name', 'VARCHAR', 'event.name', 'Name of the event'),
      column('attributes', plainMap, mapOf('event.attributes'), 'Attributes of the event, their values as text'),
    ],
  },
  {
    name: 'log_lines',
    reads: signalViews.get('log_lines')!,
    comment: 'The table logs in types for people: times as TIMESTAMP (UTC), severity as a word',
    timeColumn: 'time',
    from: 'logs',
    columns: (stored) => [
      column('time', 'TIMESTAMP', timestamp('time'), 'When it happened, UTC'),
      ...asStored(stored, ['service_name']),
      column(
        'severity',
        'VARCHAR',
        severity(stored.some(({ name }) => name === derivedColumn)),
        'trace, debug, info, warn, error, critical or fatal, by the number or else by the text; comparisons ignore case',
      ),
      column('body', 'VARCHAR', 'coalesce(body, body_value)', 'The message'),
      ...asStored(stored, ['event_name', 'trace_id', 'span_id', 'scope_name', 'severity_text', 'severity_number']),
      ...attributesOf(stored),
    ],
  },
];

/** SQL that creates a view in a session that has its table. */
export function createBuiltinView(
  { name, from, columns }: BuiltinView,
  stored: readonly ShownColumn[],
  isUsed: (name: string) => boolean = () => true,
): string {
  const list = selectList(columns(stored).filter((shown) => isUsed(shown.name)));
  return `CREATE TEMP VIEW ${quoteIdentifier(name)} WITH (DEFER_BINDING) AS SELECT ${list} FROM ${from}`;
}
