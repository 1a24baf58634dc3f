import { messages, type WireReader } from '@signaldb/otlp';
import type { Int32Column } from '../columns/int32.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import type { Envelope } from './envelope.ts';
import { isZero } from './ids.ts';
import { listReader } from './message-decoder.ts';
import { SignalDecoder } from './signal-decoder.ts';

const SPAN_FIELDS = 0x1_fffe; // 1 to 16
const STATUS_FIELDS = 0b1100;

/** Converts spans to rows of `traces`. With `MessageDecoder` in place of this loop, that would take a tenth longer. */
export class TraceDecoder extends SignalDecoder {
  readonly #table = this.tables[0]!;
  readonly #traceId = this.#table.column('trace_id') as TextColumn;
  readonly #spanId = this.#table.column('span_id') as TextColumn;
  readonly #parentSpanId = this.#table.column('parent_span_id') as TextColumn;
  readonly #traceState = this.#table.column('trace_state') as TextColumn;
  readonly #name = this.#table.column('name') as TextColumn;
  readonly #kind = this.#table.column('kind') as Int32Column;
  readonly #startTime = this.#table.column('start_time') as WordsColumn;
  readonly #duration = this.#table.column('duration_ns') as WordsColumn;
  readonly #statusCode = this.#table.column('status_code') as Int32Column;
  readonly #statusMessage = this.#table.column('status_message') as TextColumn;
  readonly #flags = this.#table.column('flags') as WordsColumn;
  readonly #droppedAttributes = this.#table.column('dropped_attributes_count') as WordsColumn;
  readonly #droppedEvents = this.#table.column('dropped_events_count') as WordsColumn;
  readonly #droppedLinks = this.#table.column('dropped_links_count') as WordsColumn;
  readonly #addEvent = listReader(messages.span.byName.get('events')!, this.#table.column('events'));
  readonly #addLink = listReader(messages.span.byName.get('links')!, this.#table.column('links'));
  // The status of the current span.
  #code = 0;
  #messagePos = 0;
  #messageLength = 0;

  override item(envelope: Envelope, start: number, end: number): void {
    const table = this.#table;
    const { wire } = envelope;
    table.enter(envelope);
    const row = table.rows;
    const attributeCount = table.attributeCount;
    const { attributes } = table;
    let traceIdPos = 0;
    let traceIdLength = 0;
    let spanIdPos = 0;
    let spanIdLength = 0;
    let parentPos = 0;
    let parentLength = 0;
    let statePos = 0;
    let stateLength = 0;
    let namePos = 0;
    let nameLength = 0;
    let kind = 0;
    let flags = 0;
    let startLo = 0;
    let startHi = 0;
    let endLo = 0;
    let endHi = 0;
    let droppedAttributes = 0;
    let droppedEvents = 0;
    let droppedLinks = 0;
    this.#code = this.#messageLength = 0;
    wire.pos = start;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      switch (tag) {
        case 0x0a: // trace_id
          traceIdLength = wire.length(end);
          traceIdPos = wire.pos;
          wire.pos = (wire.pos + traceIdLength) | 0;
          break;
        case 0x12: // span_id
          spanIdLength = wire.length(end);
          spanIdPos = wire.pos;
          wire.pos = (wire.pos + spanIdLength) | 0;
          break;
        case 0x1a: // trace_state
          stateLength = wire.length(end);
          statePos = wire.pos;
          wire.pos = (wire.pos + stateLength) | 0;
          break;
        case 0x22: // parent_span_id
          parentLength = wire.length(end);
          parentPos = wire.pos;
          wire.pos = (wire.pos + parentLength) | 0;
          break;
        case 0x2a: // name
          nameLength = wire.length(end);
          namePos = wire.pos;
          wire.pos = (wire.pos + nameLength) | 0;
          break;
        case 0x30: // kind
          wire.varint(end);
          kind = wire.lo;
          break;
        case 0x39: // start_time_unix_nano
          wire.fixed64(end);
          startLo = wire.lo;
          startHi = wire.hi;
          break;
        case 0x41: // end_time_unix_nano
          wire.fixed64(end);
          endLo = wire.lo;
          endHi = wire.hi;
          break;
        case 0x4a: {
          // attributes
          const length = wire.length(end);
          const pos = wire.pos;
          attributes.add(wire, row, pos, (pos + length) | 0);
          wire.pos = (pos + length) | 0;
          break;
        }
        case 0x50: // dropped_attributes_count
          wire.varint(end);
          droppedAttributes = wire.lo;
          break;
        case 0x5a: // events
          this.#addEvent(wire, row, end, tag);
          break;
        case 0x60: // dropped_events_count
          wire.varint(end);
          droppedEvents = wire.lo;
          break;
        case 0x6a: // links
          this.#addLink(wire, row, end, tag);
          break;
        case 0x70: // dropped_links_count
          wire.varint(end);
          droppedLinks = wire.lo;
          break;
        case 0x7a: {
          // status
          const next = (wire.length(end) + wire.pos) | 0;
          this.#readStatus(wire, next);
          wire.pos = next;
          break;
        }
        case 0x85: // flags
          flags = wire.fixed32(end);
          break;
        default:
          wire.skip(tag, end, SPAN_FIELDS);
      }
    }
    const { bytes } = wire;
    const fault = idFault(bytes, traceIdPos, traceIdLength, spanIdPos, spanIdLength, parentLength);
    if (fault !== undefined) {
      table.dropRow(attributeCount);
      this.reject(fault, start - 1); // The position of the span itself, not of its first field.
      return;
    }
    table.hour.append(row, startLo, startHi);
    this.#traceId.appendHex(row, bytes, traceIdPos, 16);
    this.#spanId.appendHex(row, bytes, spanIdPos, 8);
    if (parentLength > 0 && !isZero(bytes, parentPos, 8)) this.#parentSpanId.appendHex(row, bytes, parentPos, 8);
    if (stateLength > 0) this.#traceState.append(row, wire, statePos, stateLength);
    this.#name.append(row, wire, namePos, nameLength);
    this.#kind.append(row, kind);
    this.#startTime.append(row, startLo, startHi);
    const borrow = endLo >>> 0 < startLo >>> 0 ? 1 : 0;
    this.#duration.append(row, (endLo - startLo) | 0, (endHi - startHi - borrow) | 0);
    this.#statusCode.append(row, this.#code);
    if (this.#messageLength > 0) this.#statusMessage.append(row, wire, this.#messagePos, this.#messageLength);
    this.#flags.append(row, flags, 0);
    if (droppedAttributes !== 0) this.#droppedAttributes.append(row, droppedAttributes, 0);
    if (droppedEvents !== 0) this.#droppedEvents.append(row, droppedEvents, 0);
    if (droppedLinks !== 0) this.#droppedLinks.append(row, droppedLinks, 0);
    table.rows = row + 1;
  }

  #readStatus(wire: WireReader, end: number): void {
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x12) {
        this.#messageLength = wire.length(end);
        this.#messagePos = wire.pos;
        wire.pos += this.#messageLength;
      } else if (tag === 0x18) {
        wire.varint(end);
        this.#code = wire.lo;
      } else wire.skip(tag, end, STATUS_FIELDS);
    }
  }
}

/** Why a span's ids are invalid (https://github.com/open-telemetry/opentelemetry-proto, Span.trace_id, span_id). */
function idFault(
  bytes: Uint8Array,
  traceIdPos: number,
  traceIdLength: number,
  spanIdPos: number,
  spanIdLength: number,
  parentLength: number,
): string | undefined {
  if (traceIdLength !== 16) return `traceId: has ${traceIdLength} bytes, not 16`;
  if (spanIdLength !== 8) return `spanId: has ${spanIdLength} bytes, not 8`;
  if (parentLength !== 0 && parentLength !== 8) return `parentSpanId: has ${parentLength} bytes, not 8`;
  if (isZero(bytes, traceIdPos, 16)) return 'traceId: is all zero';
  if (isZero(bytes, spanIdPos, 8)) return 'spanId: is all zero';
  return undefined;
}
