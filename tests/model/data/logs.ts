import type { ExportLogsServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/logs/v1/logs_service';
import type { LogRecord, SeverityNumber } from '@signaldb/proto/opentelemetry/proto/logs/v1/logs';
import { groupByOrigin, type Item, type Origin } from './item.ts';
import type { Values } from './values.ts';

/** A log record as it was sent. It has a unique span id, which identifies it. */
export type LogItem = Item<LogRecord>;

export function makeLogs(values: Values, origins: readonly Origin[], count: number): LogItem[] {
  return Array.from({ length: count }, () => ({ ...values.random.pick(origins), record: makeLog(values) }));
}

function makeLog(values: Values): LogRecord {
  const { random } = values;
  const body = random.between(0, 9);
  const time = random.chance(0.9) ? values.time() : 0n;
  const observed = random.chance(0.5) ? values.time() : 0n;
  return {
    timeUnixNano: time,
    // A record with neither time gets the time of its arrival, which the model can't know.
    observedTimeUnixNano: time === 0n && observed === 0n ? 1n : observed,
    severityNumber: random.between(0, 24) as SeverityNumber,
    severityText: random.chance(0.3) ? values.text() : '',
    body: body === 0 ? undefined : body < 7 ? { value: { $case: 'stringValue', value: values.text() } } : values.any(),
    attributes: values.attributes(4),
    droppedAttributesCount: random.between(0, 1),
    flags: random.between(0, 1),
    traceId: random.bytes(random.pick([16, 16, 0, 5])),
    spanId: random.bytes(8),
    eventName: random.chance(0.2) ? values.text() : '',
  };
}

/** A request with these log records. */
export function logsRequest(items: readonly LogItem[]): ExportLogsServiceRequest {
  return {
    resourceLogs: groupByOrigin(items).map(({ origin, records }) => ({
      resource: origin.resource,
      schemaUrl: origin.resourceSchemaUrl,
      scopeLogs: [{ scope: origin.scope, schemaUrl: origin.scopeSchemaUrl, logRecords: records }],
    })),
  };
}
