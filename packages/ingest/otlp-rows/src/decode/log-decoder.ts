import { derivedBits, derivedColumn, severityOf } from '@signaldb/loki-streams';
import type { WireReader } from '@signaldb/otlp';
import { writeAnyValue } from '../attributes/any-value-json.ts';
import { ValueKind } from '../attributes/kinds.ts';
import { ValueCursor } from '../attributes/value-cursor.ts';
import type { BoolColumn } from '../columns/bool.ts';
import type { Int32Column } from '../columns/int32.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import type { Envelope } from './envelope.ts';
import { appendIdDigits, appendOptionalId } from './ids.ts';
import { SignalDecoder } from './signal-decoder.ts';
import { StatedFields } from './stated-fields.ts';

const LOG_RECORD_FIELDS = 0b1_1111_1110_1110; // 1 to 12, except 4

const severityBit = derivedBits.get('severity_number')!;
const traceBit = derivedBits.get('trace_id')!;
const spanBit = derivedBits.get('span_id')!;

const wordsOf = (ns: bigint): [lo: number, hi: number] => [Number(BigInt.asIntN(32, ns)), Number(ns >> 32n)];

/** Converts log records to rows of `logs`. */
export class LogDecoder extends SignalDecoder {
  readonly #table = this.tables[0]!;
  readonly #time = this.#table.column('time') as WordsColumn;
  readonly #observedTime = this.#table.column('observed_time') as WordsColumn;
  readonly #receivedTime = this.#table.column('received_time') as WordsColumn;
  readonly #timeIsObserved = this.#table.column('time_is_observed') as BoolColumn;
  readonly #traceId = this.#table.column('trace_id') as TextColumn;
  readonly #spanId = this.#table.column('span_id') as TextColumn;
  readonly #severityNumber = this.#table.column('severity_number') as Int32Column;
  readonly #severityText = this.#table.column('severity_text') as TextColumn;
  readonly #body = this.#table.column('body') as TextColumn;
  readonly #bodyValue = this.#table.column('body_value') as TextColumn;
  readonly #eventName = this.#table.column('event_name') as TextColumn;
  readonly #flags = this.#table.column('flags') as WordsColumn;
  readonly #droppedAttributes = this.#table.column('dropped_attributes_count') as WordsColumn;
  readonly #derived = this.#table.column(derivedColumn) as Int32Column;
  readonly #stated = new StatedFields();
  /** The body of the current record. */
  readonly #value = new ValueCursor();
  /** The rows of the current request that have neither a time nor an observed time. */
  #timeless: number[] = [];
  /** The first row of the current request. */
  #firstRow: number | undefined;

  override item(envelope: Envelope, start: number, end: number): void {
    const table = this.#table;
    const { wire } = envelope;
    table.enter(envelope);
    const row = table.rows;
    this.#firstRow ??= row;
    let timeLo = 0;
    let timeHi = 0;
    let observedLo = 0;
    let observedHi = 0;
    let severity = 0;
    let severityPos = 0;
    let severityLength = 0;
    let bodyPos = -1;
    let bodyEnd = 0;
    let attributesPos = end;
    let attributesEnd = 0;
    let dropped = 0;
    let flags = 0;
    let traceIdPos = 0;
    let traceIdLength = 0;
    let spanIdPos = 0;
    let spanIdLength = 0;
    let eventPos = 0;
    let eventLength = 0;
    wire.pos = start;
    while (wire.pos < end) {
      const fieldPos = wire.pos;
      const tag = wire.tag(end);
      switch (tag) {
        case 0x09: // time_unix_nano
          wire.fixed64(end);
          timeLo = wire.lo;
          timeHi = wire.hi;
          break;
        case 0x10: // severity_number
          wire.varint(end);
          severity = wire.lo;
          break;
        case 0x1a: // severity_text
          severityLength = wire.length(end);
          severityPos = wire.pos;
          wire.pos = (wire.pos + severityLength) | 0;
          break;
        case 0x2a: // body
          bodyEnd = wire.length(end);
          bodyPos = wire.pos;
          wire.pos = bodyEnd += bodyPos;
          break;
        case 0x32: {
          // attributes
          const length = wire.length(end);
          const pos = wire.pos;
          table.attributes.add(wire, row, pos, (pos + length) | 0);
          wire.pos = attributesEnd = (pos + length) | 0;
          attributesPos = Math.min(attributesPos, fieldPos);
          break;
        }
        case 0x38: // dropped_attributes_count
          wire.varint(end);
          dropped = wire.lo;
          break;
        case 0x45: // flags
          flags = wire.fixed32(end);
          break;
        case 0x4a: // trace_id
          traceIdLength = wire.length(end);
          traceIdPos = wire.pos;
          wire.pos = (wire.pos + traceIdLength) | 0;
          break;
        case 0x52: // span_id
          spanIdLength = wire.length(end);
          spanIdPos = wire.pos;
          wire.pos = (wire.pos + spanIdLength) | 0;
          break;
        case 0x59: // observed_time_unix_nano
          wire.fixed64(end);
          observedLo = wire.lo;
          observedHi = wire.hi;
          break;
        case 0x62: // event_name
          eventLength = wire.length(end);
          eventPos = wire.pos;
          wire.pos = (wire.pos + eventLength) | 0;
          break;
        default:
          wire.skip(tag, end, LOG_RECORD_FIELDS);
      }
    }
    const isObserved = (observedLo | observedHi) !== 0;
    if (isObserved) this.#observedTime.append(row, observedLo, observedHi);
    if ((timeLo | timeHi) === 0) {
      timeLo = observedLo;
      timeHi = observedHi;
      this.#timeIsObserved.append(row, true);
      if (!isObserved) this.#timeless.push(row);
    }
    table.hour.append(row, timeLo, timeHi);
    this.#time.append(row, timeLo, timeHi);
    const hasTrace = appendOptionalId(this.#traceId, row, wire.bytes, traceIdPos, traceIdLength, 16);
    const hasSpan = appendOptionalId(this.#spanId, row, wire.bytes, spanIdPos, spanIdLength, 8);
    if (severityLength > 0) this.#severityText.append(row, wire, severityPos, severityLength);
    if (bodyPos >= 0) this.#addBody(wire, row, bodyPos, bodyEnd);
    if (severity === 0 || !hasTrace) {
      const stated = this.#stated;
      stated.begin(envelope, { level: severity === 0, ids: !hasTrace });
      stated.addSeverityText(wire, severityPos, severityPos + severityLength);
      stated.addAttributes(wire, attributesPos, attributesEnd);
      if (bodyPos >= 0) stated.addBody(wire, this.#value);
      severity ||= severityOf(stated.level);
      this.#addStated(wire, row, hasSpan);
    }
    this.#severityNumber.append(row, severity);
    if (eventLength > 0) this.#eventName.append(row, wire, eventPos, eventLength);
    this.#flags.append(row, flags, 0);
    if (dropped !== 0) this.#droppedAttributes.append(row, dropped, 0);
    table.rows = row + 1;
  }

  /**
   * The LSN fills the digits of `received_time` below a millisecond, so that it orders the requests of one WAL exactly.
   * Records without any time were observed when their request arrived. They are a nanosecond apart, so that sorting by
   * time keeps their order.
   */
  override finishRequest(arrivalMs?: number, lsn = 0): void {
    const [firstRow, rows] = [this.#firstRow, this.#timeless];
    this.#firstRow = undefined;
    this.#timeless = [];
    if (arrivalMs === undefined || firstRow === undefined) return;
    let time = BigInt(arrivalMs) * 1_000_000n;
    this.#receivedTime.append(firstRow, ...wordsOf(time + BigInt(lsn % 1_000_000)));
    this.#receivedTime.repeat(firstRow, this.#table.rows);
    for (const row of rows) {
      const [lo, hi] = wordsOf(time);
      this.#table.hour.set(row, lo, hi);
      this.#time.set(row, lo, hi);
      this.#observedTime.set(row, lo, hi);
      time++;
    }
  }

  /** Writes the ids that were found, and which fields weren't sent. A span's id means nothing without its trace. */
  #addStated({ bytes }: WireReader, row: number, hasSpan: boolean): void {
    const { level, ids } = this.#stated;
    let derived = level === 'unknown' ? 0 : severityBit;
    if (appendIdDigits(this.#traceId, row, bytes, ids.trace, 16)) {
      derived |= traceBit;
      if (!hasSpan && ids.isSpanOfTrace(bytes) && appendIdDigits(this.#spanId, row, bytes, ids.span, 8))
        derived |= spanBit;
    }
    if (derived !== 0) this.#derived.append(row, derived);
  }

  /** Text is stored unchanged. Any other value is stored in another column, as OTLP's JSON. */
  #addBody(wire: WireReader, row: number, pos: number, end: number): void {
    const value = this.#value;
    value.read(wire, pos, end);
    if (value.kind === ValueKind.Text) this.#body.append(row, wire, value.pos, value.end - value.pos);
    else {
      this.#bodyValue.begin(row, end - pos);
      writeAnyValue(this.#bodyValue, wire, pos, end);
      this.#bodyValue.finish(row);
    }
  }
}
