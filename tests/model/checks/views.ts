import { hexId, signed, spellRow } from '../expected/row.ts';
import { differenceOf } from '../finding.ts';
import type { Input } from '../input.ts';
import { type CheckContext, orError, queryRows } from './context.ts';

const kinds = ['unspecified', 'internal', 'server', 'client', 'producer', 'consumer'];
const severities = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
const severityOf = (number: number) => (number === 0 ? null : severities[Math.floor((number - 1) / 4)]);

/** Queries of the views that docs/query/sql.md describes, with the rows that they should return. */
const views: Readonly<Record<string, (input: Input) => object[]>> = {
  // For times before 1970, the documentation doesn't say in which direction they are rounded.
  'SELECT span_id, kind, CASE WHEN start_time > make_timestamp(0) THEN epoch_us(start_time) END AS start_us FROM spans':
    ({ spans }) =>
      spans.map(({ record }) => {
        const start = signed(record.startTimeUnixNano);
        return {
          span_id: hexId(record.spanId, 8),
          kind: kinds[record.kind],
          start_us: start < 1000 ? null : start / 1000n,
        };
      }),
  'SELECT span_id, name, list_sort(map_keys(attributes)) AS keys FROM span_events': ({ spans }) =>
    spans.flatMap(({ record }) =>
      record.events.map(({ name, attributes }) => ({
        span_id: hexId(record.spanId, 8),
        name,
        keys: [...new Set(attributes.map(({ key }) => key))].sort((a, b) =>
          Buffer.compare(Buffer.from(a), Buffer.from(b)),
        ),
      })),
    ),
  'SELECT span_id, severity FROM log_lines': ({ logs }) =>
    logs.map(({ record }) => ({
      span_id: hexId(record.spanId, 8),
      severity: severityOf(record.severityNumber) ?? (record.severityText || null),
    })),
};

/** The views whose columns have types that are easy to read. */
export async function checkViews({ sql, input, report }: CheckContext): Promise<void> {
  for (const [question, rowsOf] of Object.entries(views)) {
    const difference = await orError(async () =>
      differenceOf(
        rowsOf(input).map((row) => spellRow(row as Record<string, unknown>)),
        (await queryRows(sql, question)).map(spellRow),
      ),
    );
    if (difference !== undefined) report({ through: 'SQL over Flight SQL', question, difference });
  }
}
