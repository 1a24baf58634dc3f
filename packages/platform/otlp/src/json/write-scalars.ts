import type { WireWriter } from '../wire/writer.ts';
import { int32, int64, integer, readEnum, readInteger, uint32, uint64 } from './json-integers.ts';
import { base64IdOf, booleanOf, bytesOf, JsonFault, numberOf, shown, textOf } from './json-scalars.ts';
import type { FieldSpec, ScalarType } from './messages.ts';

/** A field without messages. */
export interface ScalarField extends FieldSpec {
  readonly type: ScalarType;
}

/** The names of members and the positions in arrays that lead to a value. */
export type Path = (string | number)[];

/** Writes all values of a field. @throws JsonFault, after it has added the invalid value's position to `path` */
export function writeScalars(out: WireWriter, field: ScalarField, json: unknown, path: Path): void {
  if (!field.repeated) {
    writeScalar(out, field, json, true);
    return;
  }
  const values = arrayOf(json);
  const isPacked = field.type !== 'string' && values.length > 0;
  const start = isPacked ? out.open(field.number) : 0;
  for (let i = 0; i < values.length; i++) {
    path.push(i);
    writeScalar(out, field, values[i], !isPacked);
    path.pop();
  }
  if (isPacked) out.close(start);
}

/** The value of a repeated field. @throws JsonFault */
export function arrayOf(json: unknown): readonly unknown[] {
  if (Array.isArray(json)) return json;
  throw new JsonFault(`${shown(json)} is not an array`);
}

function writeScalar(out: WireWriter, field: ScalarField, json: unknown, isTagged: boolean): void {
  if (isTagged) out.tag(field.number, wireTypeOf(field.type));
  switch (field.type) {
    case 'string':
      out.utf8(textOf(json));
      break;
    case 'id':
      if (typeof json !== 'string' || !out.hex(json)) writeBlob(out, base64IdOf(json));
      break;
    case 'bytes':
      writeBlob(out, bytesOf(json));
      break;
    case 'bool':
      out.varint32(booleanOf(json) ? 1 : 0);
      break;
    case 'double':
      out.double(numberOf(json));
      break;
    case 'fixed64':
    case 'sfixed64':
      readInteger(json, field.type === 'fixed64' ? uint64 : int64);
      out.fixed64(integer.lo, integer.hi);
      break;
    case 'fixed32':
      readInteger(json, uint32);
      out.fixed32(integer.lo);
      break;
    case 'sint32':
      readInteger(json, int32);
      out.varint32((integer.lo << 1) ^ (integer.lo >> 31));
      break;
    case 'enum':
      readEnum(json, field.names);
      out.varint64(integer.lo, integer.hi);
      break;
    default:
      readInteger(json, field.type === 'int64' ? int64 : field.type === 'uint32' ? uint32 : uint64);
      out.varint64(integer.lo, integer.hi);
  }
}

/** The wire type of a scalar type. */
export function wireTypeOf(type: ScalarType): number {
  if (type === 'string' || type === 'id' || type === 'bytes') return 2;
  if (type === 'double' || type === 'fixed64' || type === 'sfixed64') return 1;
  return type === 'fixed32' ? 5 : 0;
}

function writeBlob(out: WireWriter, bytes: Uint8Array): void {
  out.varint32(bytes.length);
  out.raw(bytes);
}
