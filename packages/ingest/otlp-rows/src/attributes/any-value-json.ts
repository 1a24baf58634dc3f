import { decimalOf, doubleOf, type WireReader } from '@signaldb/otlp';
import type { TextColumn } from '../columns/text.ts';
import { jsonOfDouble, writeJsonBytes, writeJsonString } from './json-text.ts';
import { ValueKind } from './kinds.ts';
import { nextElement } from './next-element.ts';
import { ValueCursor } from './value-cursor.ts';

/** How deeply arrays and key-value lists are nested in JSON, so that neither this recursion nor readers need much stack. */
const VALUE_DEPTH_MAX = 64;

const KEY_VALUE_FIELDS = 0b110;

/**
 * Writes the AnyValue in [pos, end) as OTLP's JSON (`{"stringValue":"x"}`, or `{}` if it is empty) to a value that was
 * begun. A value that is nested too deeply in it is stored as its protobuf bytes, because refusing it would refuse the whole
 * request.
 */
export function writeAnyValue(out: TextColumn, wire: WireReader, pos: number, end: number, depth = 1): void {
  if (depth > VALUE_DEPTH_MAX) {
    out.writeAscii('{"bytesValue":');
    writeJsonBytes(out, wire, pos, end);
    out.writeAscii('}');
    return;
  }
  const value = new ValueCursor();
  value.read(wire, pos, end);
  switch (value.kind) {
    case ValueKind.Text:
      out.writeAscii('{"stringValue":');
      writeJsonString(out, wire, value.pos, value.end);
      break;
    case ValueKind.Bool:
      out.writeAscii(value.lo === 0 ? '{"boolValue":false' : '{"boolValue":true');
      break;
    case ValueKind.Int:
      out.writeAscii(`{"intValue":"${decimalOf(value.lo, value.hi)}"`);
      break;
    case ValueKind.Double:
      out.writeAscii(`{"doubleValue":${jsonOfDouble(doubleOf(value.lo, value.hi))}`);
      break;
    case ValueKind.Array:
      out.writeAscii('{"arrayValue":{"values":[');
      writeElements(out, wire, value.pos, value.end, depth);
      out.writeAscii(']}');
      break;
    case ValueKind.KeyValueList:
      out.writeAscii('{"kvlistValue":{"values":[');
      writeEntries(out, wire, value.pos, value.end, depth);
      out.writeAscii(']}');
      break;
    case ValueKind.Bytes:
      out.writeAscii('{"bytesValue":');
      writeJsonBytes(out, wire, value.pos, value.end);
      break;
    default:
      out.writeAscii('{');
  }
  out.writeAscii('}');
}

function writeElements(out: TextColumn, wire: WireReader, pos: number, end: number, depth: number): void {
  let first = true;
  wire.pos = pos;
  for (let next = nextElement(wire, end); next >= 0; next = nextElement(wire, end)) {
    if (!first) out.writeAscii(',');
    first = false;
    writeAnyValue(out, wire, wire.pos, next, depth + 1);
    wire.pos = next;
  }
}

function writeEntries(out: TextColumn, wire: WireReader, pos: number, end: number, depth: number): void {
  const entry = new KeyValueCursor();
  let first = true;
  wire.pos = pos;
  for (let next = nextElement(wire, end); next >= 0; next = nextElement(wire, end)) {
    entry.read(wire, wire.pos, next);
    out.writeAscii(first ? '{"key":' : ',{"key":');
    first = false;
    writeJsonString(out, wire, entry.keyPos, entry.keyEnd);
    out.writeAscii(',"value":');
    writeAnyValue(out, wire, entry.valuePos, entry.valueEnd, depth + 1);
    out.writeAscii('}');
    wire.pos = next;
  }
}

/** Finds the key and value of a KeyValue. A missing one is empty. */
export class KeyValueCursor {
  keyPos = 0;
  keyEnd = 0;
  valuePos = 0;
  valueEnd = 0;

  read(wire: WireReader, pos: number, end: number): void {
    this.keyPos = this.keyEnd = this.valuePos = this.valueEnd = pos;
    wire.pos = pos;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag !== 0x0a && tag !== 0x12) {
        wire.skip(tag, end, KEY_VALUE_FIELDS);
        continue;
      }
      const length = wire.length(end);
      if (tag === 0x0a) {
        this.keyPos = wire.pos;
        this.keyEnd = wire.pos + length;
      } else {
        this.valuePos = wire.pos;
        this.valueEnd = wire.pos + length;
      }
      wire.pos = (wire.pos + length) | 0;
    }
  }
}
