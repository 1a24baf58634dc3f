// Repeated messages of OTLP that are stored as lists of structs: events, links and exemplars.
import type { WireReader } from '@signaldb/otlp';
import { KeyValueCursor } from '../attributes/any-value-json.ts';
import { addKeyValue, type KeyValueListColumn } from '../attributes/key-value-list.ts';
import type { Column } from '../columns/column.ts';
import type { ListColumn } from '../columns/list.ts';
import type { StructColumn } from '../columns/struct.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import { NumberColumns } from './number-columns.ts';

/** Adds an attribute to a list. `wire` must be at the length of its field, and is after the field afterwards. */
export function readKeyValue(
  list: KeyValueListColumn,
  row: number,
  wire: WireReader,
  end: number,
  entry: KeyValueCursor,
): void {
  const next = (wire.length(end) + wire.pos) | 0;
  entry.read(wire, wire.pos, next);
  addKeyValue(list, row, wire, entry.keyPos, entry.keyEnd - entry.keyPos, entry.valuePos, entry.valueEnd);
  wire.pos = next;
}

/** The columns that one of these structs may have. */
type Fields = Record<'time' | 'flags' | 'dropped_attributes_count' | 'value' | 'value_int', WordsColumn> &
  Record<'name' | 'trace_id' | 'span_id' | 'trace_state', TextColumn> & { attributes: KeyValueListColumn };

const fieldsOf = (list: ListColumn): Fields => (list.child as StructColumn).fields as Fields;

/** Adds a message to the list in `row`. `wire` must be at the length of its field, and is after the field afterwards. */
export type AddMessage = (row: number, wire: WireReader, outerEnd: number) => void;

const EVENT_FIELDS = 0b1_1110;

/** The events of spans. */
export function eventsOf(column: Column): AddMessage {
  const list = column as ListColumn;
  const { time, name, attributes, dropped_attributes_count } = fieldsOf(list);
  const entry = new KeyValueCursor();
  return (row, wire, outerEnd) => {
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    const event = list.add(row);
    let timeLo = 0;
    let timeHi = 0;
    let namePos = 0;
    let nameLength = 0;
    let dropped = 0;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      switch (tag) {
        case 0x09: // time_unix_nano
          wire.fixed64(end);
          timeLo = wire.lo;
          timeHi = wire.hi;
          break;
        case 0x12: // name
          nameLength = wire.length(end);
          namePos = wire.pos;
          wire.pos = (wire.pos + nameLength) | 0;
          break;
        case 0x1a: // attributes
          readKeyValue(attributes, event, wire, end, entry);
          break;
        case 0x20: // dropped_attributes_count
          wire.varint(end);
          dropped = wire.lo;
          break;
        default:
          wire.skip(tag, end, EVENT_FIELDS);
      }
    }
    time.append(event, timeLo, timeHi);
    name.append(event, wire, namePos, nameLength);
    if (dropped !== 0) dropped_attributes_count.append(event, dropped, 0);
  };
}

const LINK_FIELDS = 0b111_1110;

/** The links of spans. Their ids are stored unchanged, whatever their length is. */
export function linksOf(column: Column): AddMessage {
  const list = column as ListColumn;
  const { trace_id, span_id, trace_state, flags, attributes, dropped_attributes_count } = fieldsOf(list);
  const entry = new KeyValueCursor();
  return (row, wire, outerEnd) => {
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    const link = list.add(row);
    let traceIdPos = 0;
    let traceIdLength = 0;
    let spanIdPos = 0;
    let spanIdLength = 0;
    let statePos = 0;
    let stateLength = 0;
    let dropped = 0;
    let bits = 0;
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
        case 0x22: // attributes
          readKeyValue(attributes, link, wire, end, entry);
          break;
        case 0x28: // dropped_attributes_count
          wire.varint(end);
          dropped = wire.lo;
          break;
        case 0x35: // flags
          bits = wire.fixed32(end);
          break;
        default:
          wire.skip(tag, end, LINK_FIELDS);
      }
    }
    trace_id.appendHex(link, wire.bytes, traceIdPos, traceIdLength);
    span_id.appendHex(link, wire.bytes, spanIdPos, spanIdLength);
    if (stateLength > 0) trace_state.append(link, wire, statePos, stateLength);
    if (bits !== 0) flags.append(link, bits, 0);
    if (dropped !== 0) dropped_attributes_count.append(link, dropped, 0);
  };
}

const EXEMPLAR_FIELDS = 0b1111_1100;

/** The exemplars of data points. Their ids are stored unchanged, whatever their length is. */
export function exemplarsOf(column: Column): AddMessage {
  const list = column as ListColumn;
  const { time, value, value_int, trace_id, span_id, attributes } = fieldsOf(list);
  const number = new NumberColumns(value, value_int);
  const entry = new KeyValueCursor();
  return (row, wire, outerEnd) => {
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    const exemplar = list.add(row);
    let timeLo = 0;
    let timeHi = 0;
    let traceIdPos = 0;
    let traceIdLength = 0;
    let spanIdPos = 0;
    let spanIdLength = 0;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      switch (tag) {
        case 0x11: // time_unix_nano
          wire.fixed64(end);
          timeLo = wire.lo;
          timeHi = wire.hi;
          break;
        case 0x19: // as_double
          number.setDouble(exemplar, wire, end);
          break;
        case 0x22: // span_id
          spanIdLength = wire.length(end);
          spanIdPos = wire.pos;
          wire.pos = (wire.pos + spanIdLength) | 0;
          break;
        case 0x2a: // trace_id
          traceIdLength = wire.length(end);
          traceIdPos = wire.pos;
          wire.pos = (wire.pos + traceIdLength) | 0;
          break;
        case 0x31: // as_int
          number.setInteger(exemplar, wire, end);
          break;
        case 0x3a: // filtered_attributes
          readKeyValue(attributes, exemplar, wire, end, entry);
          break;
        default:
          wire.skip(tag, end, EXEMPLAR_FIELDS);
      }
    }
    time.append(exemplar, timeLo, timeHi);
    if (traceIdLength > 0) trace_id.appendHex(exemplar, wire.bytes, traceIdPos, traceIdLength);
    if (spanIdLength > 0) span_id.appendHex(exemplar, wire.bytes, spanIdPos, spanIdLength);
  };
}
