import type { WireReader } from '@signaldb/otlp';
import { metricTypes } from '../metric-types.ts';
import type { Envelope } from './envelope.ts';
import { MetricHeader, PointDecoder } from './point-decoder.ts';
import { MetricHash, PointNumbers } from './point-numbers.ts';
import type { PointTable } from './point-table.ts';
import { SignalDecoder } from './signal-decoder.ts';
import type { TableBuilder } from './table-builder.ts';

const METRIC_FIELDS = 0b1_1110_1010_1110; // 1, 2, 3, 5, 7, 9 to 12
const GAUGE_FIELDS = 0b10;
const SUM_FIELDS = 0b1110;

/** Converts metrics to rows of their five tables, with one row per data point. Metrics without points aren't stored. */
export class MetricDecoder extends SignalDecoder {
  /** By the number of the field that contains the points. */
  readonly #points: ReadonlyMap<number, PointDecoder>;
  readonly #header = new MetricHeader();
  readonly #hash = new MetricHash();
  readonly #numbers: ReadonlyMap<number, PointNumbers> | undefined;

  /** @param pointTables if present, they get the points, and `tables` get only definitions */
  constructor(tables: readonly TableBuilder[], pointTables?: readonly PointTable[]) {
    super(tables);
    this.#points = new Map(metricTypes.map(({ field, point }, i) => [field, new PointDecoder(tables[i]!, point)]));
    this.#numbers =
      pointTables &&
      new Map(
        metricTypes.map(({ field, point }, i) => [
          field,
          new PointNumbers(point, pointTables[i]!, this.#points.get(field)!, this.#hash),
        ]),
      );
  }

  override leaveScope(envelope: Envelope): void {
    super.leaveScope(envelope);
    this.#hash.leaveScope(envelope);
  }

  override leaveResource(envelope: Envelope): void {
    super.leaveResource(envelope);
    this.#hash.leaveResource();
  }

  override finishRequest(): void {
    this.#hash.leaveResource();
  }

  override item(envelope: Envelope, start: number, end: number): void {
    const { wire } = envelope;
    const header = this.#header;
    header.name.length = header.description.length = header.unit.length = 0;
    if (header.metadata.length > 0) header.metadata.length = 0;
    header.bytes = 0;
    header.end = end;
    let data = 0;
    let dataPos = 0;
    let dataEnd = 0;
    wire.pos = start;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      const field = tag >>> 3;
      if ((tag & 7) !== 2 || field > 12 || ((METRIC_FIELDS >>> field) & 1) === 0) {
        wire.skip(tag, end, METRIC_FIELDS);
        continue;
      }
      const lengthPos = wire.pos;
      const length = wire.length(end);
      if (field <= 3 || field === 12) header.bytes += length;
      if (field === 12) header.metadata.push(lengthPos);
      else if (field <= 3) {
        const text = field === 1 ? header.name : field === 2 ? header.description : header.unit;
        text.pos = wire.pos;
        text.length = length;
      } else {
        data = field;
        dataPos = wire.pos;
        dataEnd = wire.pos + length;
      }
      wire.pos = (wire.pos + length) | 0;
    }
    const points = this.#points.get(data);
    if (points) this.#addPoints(envelope, points, data, dataPos, dataEnd);
  }

  #addPoints(envelope: Envelope, points: PointDecoder, data: number, start: number, end: number): void {
    const { wire } = envelope;
    this.#readAggregation(wire, data === 7 ? SUM_FIELDS : GAUGE_FIELDS, start, end);
    this.#header.firstRow = points.table.rows;
    const numbers = this.#numbers?.get(data);
    wire.pos = start;
    while (wire.pos < end) {
      const position = wire.pos;
      const tag = wire.tag(end);
      if (tag !== 0x0a) {
        wire.skip(tag, end);
        continue;
      }
      const next = (wire.length(end) + wire.pos) | 0;
      if (numbers) numbers.add(envelope, this.#header, position, wire.pos, next);
      else points.add(envelope, this.#header, wire.pos, next);
      wire.pos = next;
    }
    points.finishMetric(this.#header);
    this.#hash.leaveMetric();
  }

  /** Temporality and monotonicity follow the points in the message, but the rows of the points need them. */
  #readAggregation(wire: WireReader, known: number, start: number, end: number): void {
    const header = this.#header;
    header.temporality = 0;
    header.monotonic = false;
    wire.pos = start;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x10 || tag === 0x18) {
        wire.varint(end);
        if (tag === 0x10) header.temporality = wire.lo;
        else header.monotonic = (wire.lo | wire.hi) !== 0;
      } else wire.skip(tag, end, tag === 0x0a ? 0 : known);
    }
  }
}
