import type { RecordBatch } from 'apache-arrow';
import { attributeList, attributesField } from './attributes.ts';
import { cellsOf, type Source } from './cells.ts';
import {
  all,
  type FieldWriter,
  fieldType,
  fixed64Field,
  idField,
  integerField,
  messageField,
  repeatedField,
} from './fields.ts';

/** For each table: the field of Metric that contains its points, and the fields of a point. */
export const pointTypes: Partial<Record<string, { field: number; fieldsOf(batch: RecordBatch): FieldWriter[] }>> = {
  metrics_gauge: { field: 5, fieldsOf: numberPoint },
  metrics_sum: { field: 7, fieldsOf: numberPoint },
  metrics_histogram: { field: 9, fieldsOf: histogramPoint },
  metrics_exponential_histogram: { field: 10, fieldsOf: exponentialHistogramPoint },
  metrics_summary: { field: 11, fieldsOf: summaryPoint },
};

/** @param isOptional whether the field has presence. Without it, positive zero is omitted */
const doubleType = (isOptional: boolean) =>
  fieldType((cells, field) => (out, row) => {
    if (cells.isNull(row) || (!isOptional && Object.is(cells.number(row), 0))) return;
    out.tag(field, 1);
    out.double(cells.number(row));
  });
const doubleField = doubleType(false);
const optionalDouble = doubleType(true);

const sint32Field = fieldType((cells, field) => (out, row) => {
  const value = cells.isNull(row) ? 0 : cells.number(row);
  if (value === 0) return;
  out.tag(field, 0);
  out.varint32((value << 1) ^ (value >> 31));
});

/** Writes a list of numbers as a packed repeated field. */
const packed = (as: 'fixed64' | 'varint64' | 'double') =>
  fieldType((cells, field) => (out, row) => {
    const { child } = cells;
    if (!child || cells.isNull(row) || cells.start(row) === cells.start(row + 1)) return;
    const start = out.open(field);
    for (let i = cells.start(row); i < cells.start(row + 1); i++) {
      if (as === 'double') out.double(child.number(i));
      else {
        child.integer(i);
        out[as](child.lo, child.hi);
      }
    }
    out.close(start);
  });

const times = (batch: RecordBatch) => all(fixed64Field(batch, 'start_time', 2), fixed64Field(batch, 'time', 3));

/** Writes the integer (field 6) if there is one, otherwise the double. */
function value(source: Source, fieldOfDouble: number): FieldWriter {
  const integers = cellsOf(source, 'value_int');
  const writeDouble = optionalDouble(source, 'value', fieldOfDouble);
  return (out, row) => {
    if (!integers || integers.isNull(row)) return writeDouble(out, row);
    integers.integer(row);
    out.tag(6, 1);
    out.fixed64(integers.lo, integers.hi);
  };
}

function exemplars(batch: RecordBatch, field: number): FieldWriter {
  const list = cellsOf(batch, 'exemplars');
  const ids = [idField(list, 'span_id', 4), idField(list, 'trace_id', 5)];
  const attributes = attributeList(list, 'attributes', 7);
  return repeatedField(list, field, fixed64Field(list, 'time', 2), value(list, 3), ...ids, attributes);
}

function numberPoint(batch: RecordBatch): FieldWriter[] {
  return [
    times(batch),
    value(batch, 4),
    exemplars(batch, 5),
    attributesField(batch, 'metric', 7),
    integerField(batch, 'flags', 8),
  ];
}

function histogramPoint(batch: RecordBatch): FieldWriter[] {
  return [
    times(batch),
    fixed64Field(batch, 'count', 4),
    optionalDouble(batch, 'sum', 5),
    packed('fixed64')(batch, 'bucket_counts', 6),
    packed('double')(batch, 'explicit_bounds', 7),
    exemplars(batch, 8),
    attributesField(batch, 'metric', 9),
    integerField(batch, 'flags', 10),
    optionalDouble(batch, 'min', 11),
    optionalDouble(batch, 'max', 12),
  ];
}

function exponentialHistogramPoint(batch: RecordBatch): FieldWriter[] {
  return [
    attributesField(batch, 'metric', 1),
    times(batch),
    fixed64Field(batch, 'count', 4),
    optionalDouble(batch, 'sum', 5),
    sint32Field(batch, 'scale', 6),
    fixed64Field(batch, 'zero_count', 7),
    buckets(batch, 'positive', 8),
    buckets(batch, 'negative', 9),
    integerField(batch, 'flags', 10),
    exemplars(batch, 11),
    optionalDouble(batch, 'min', 12),
    optionalDouble(batch, 'max', 13),
    doubleField(batch, 'zero_threshold', 14),
  ];
}

function buckets(batch: RecordBatch, side: 'positive' | 'negative', field: number): FieldWriter {
  const offsets = cellsOf(batch, `${side}_offset`);
  const counts = packed('varint64')(batch, `${side}_bucket_counts`, 2);
  const write = messageField(field, sint32Field(batch, `${side}_offset`, 1), counts);
  return (out, row) => {
    if (offsets && !offsets.isNull(row)) write(out, row);
  };
}

function summaryPoint(batch: RecordBatch): FieldWriter[] {
  const quantiles = cellsOf(batch, 'quantiles');
  return [
    times(batch),
    fixed64Field(batch, 'count', 4),
    doubleField(batch, 'sum', 5),
    repeatedField(quantiles, 6, doubleField(quantiles, 'quantile', 1), doubleField(quantiles, 'value', 2)),
    attributesField(batch, 'metric', 7),
    integerField(batch, 'flags', 8),
  ];
}
