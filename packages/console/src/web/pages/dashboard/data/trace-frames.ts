// The results of a trace search as tables, with the names of fields that Grafana's data source for Tempo has.
import { type DataFrame, type FieldConfig, FieldType } from '@grafana/data';
import { type FoundTrace, labelsOf } from '../../../analysis/source.ts';
import { msOfNs } from '../../../model/format.ts';
import { fieldOf, frameOf } from './frames.ts';

type Column<Row> = readonly [name: string, title: string, type: FieldType, cell: (row: Row) => unknown, FieldConfig?];

const tableOf = <Row>(rows: readonly Row[], columns: readonly Column<Row>[]): DataFrame =>
  frameOf(
    columns.map(([name, title, type, cell, config]) =>
      fieldOf(name, type, rows.map(cell), { config: { displayNameFromDS: title, ...config } }),
    ),
  );

const idOf = ({ traceID }: FoundTrace): string => traceID.padStart(32, '0');
const linked = (url: string): FieldConfig => ({ unit: 'string', links: [{ title: 'Trace', url }] });

/** A row for each trace. */
export const tracesFrame = (traces: readonly FoundTrace[]): DataFrame =>
  tableOf(traces, [
    ['traceID', 'Trace ID', FieldType.string, idOf, linked('#/traces/$__value')],
    ['startTime', 'Start time', FieldType.time, (trace) => msOfNs(trace.startTimeUnixNano)],
    ['traceService', 'Service', FieldType.string, (trace) => trace.rootServiceName],
    ['traceName', 'Name', FieldType.string, (trace) => trace.rootTraceName],
    ['traceDuration', 'Duration', FieldType.number, (trace) => trace.durationMs ?? 0, { unit: 'ms' }],
  ]);

/** A row for each span, and a column for each attribute that the query tests or selects. */
export function spansFrame(traces: readonly FoundTrace[]): DataFrame {
  const rows = traces.flatMap((trace) =>
    (trace.spanSets ?? []).flatMap(({ spans = [] }) =>
      spans.map((span) => ({ trace, span, values: new Map(Object.entries(labelsOf(span.attributes))) })),
    ),
  );
  const attributes = Map.groupBy(
    rows.flatMap(({ span }) => span.attributes ?? []),
    ({ key }) => key,
  );
  const ofAttributes = [...attributes].map(([key, all]): Column<(typeof rows)[number]> => {
    const isNumeric = all.every(
      ({ value = {} }) =>
        'doubleValue' in value || ('intValue' in value && Number.isSafeInteger(Number(value.intValue))),
    );
    return isNumeric
      ? [key, key, FieldType.number, ({ values }) => (values.has(key) ? Number(values.get(key)) : null)]
      : [key, key, FieldType.string, ({ values }) => values.get(key) ?? null];
  });
  const spanUrl = `#/traces/\${__data.fields.traceIdHidden}?span=$__value`;
  return tableOf(rows, [
    [
      'traceIdHidden',
      'traceIdHidden',
      FieldType.string,
      ({ trace }) => idOf(trace),
      { unit: 'string', custom: { hidden: true } },
    ],
    ['traceService', 'Trace Service', FieldType.string, ({ trace }) => trace.rootServiceName],
    ['traceName', 'Trace Name', FieldType.string, ({ trace }) => trace.rootTraceName],
    ['spanID', 'Span ID', FieldType.string, ({ span }) => span.spanID, linked(spanUrl)],
    ['time', 'Start time', FieldType.time, ({ span }) => msOfNs(span.startTimeUnixNano)],
    [
      'name',
      'Name',
      FieldType.string,
      ({ span }) => span.name ?? '',
      { custom: { hidden: !rows.some(({ span }) => span.name) } },
    ],
    ...ofAttributes,
    ['duration', 'Duration', FieldType.number, ({ span }) => Number(span.durationNanos ?? 0), { unit: 'ns' }],
  ]);
}
