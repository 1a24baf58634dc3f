import { OtlpDecodeError } from '../errors.ts';
import type { WireWriter } from '../wire/writer.ts';
import { booleanOf, bytesOf, enumOf, idOf, integerOf, JsonFault, numberOf, shown, textOf } from './json-scalars.ts';
import type { FieldSpec, ScalarType } from './messages.ts';

/** A field without messages. */
export interface ScalarField extends FieldSpec {
  readonly type: ScalarType;
}

/** Writes all values of a field. */
export function writeScalars(out: WireWriter, field: ScalarField, json: unknown, path: string): void {
  if (!field.repeated) {
    writeTagged(out, field, json, path);
    return;
  }
  const values = arrayOf(json, path);
  const isPacked = field.type !== 'string' && values.length > 0;
  const start = isPacked ? out.open(field.number) : 0;
  values.forEach((value, i) => {
    if (isPacked) writeScalar(out, field, value, `${path}[${i}]`);
    else writeTagged(out, field, value, `${path}[${i}]`);
  });
  if (isPacked) out.close(start);
}

function writeTagged(out: WireWriter, field: ScalarField, json: unknown, path: string): void {
  out.tag(field.number, wireTypes[field.type]);
  writeScalar(out, field, json, path);
}

/** The value of a repeated field. */
export function arrayOf(json: unknown, path: string): readonly unknown[] {
  return Array.isArray(json) ? json : fail(path, `${shown(json)} is not an array`);
}

/** The wire type of each scalar type. */
export const wireTypes: Record<ScalarType, number> = {
  string: 2,
  bytes: 2,
  id: 2,
  bool: 0,
  enum: 0,
  uint32: 0,
  sint32: 0,
  int64: 0,
  uint64: 0,
  double: 1,
  fixed64: 1,
  sfixed64: 1,
  fixed32: 5,
};

const INT32: readonly [bigint, bigint] = [-(2n ** 31n), 2n ** 31n - 1n];
const UINT32: readonly [bigint, bigint] = [0n, 2n ** 32n - 1n];
const INT64: readonly [bigint, bigint] = [-(2n ** 63n), 2n ** 63n - 1n];
const UINT64: readonly [bigint, bigint] = [0n, 2n ** 64n - 1n];

function writeScalar(out: WireWriter, field: ScalarField, json: unknown, path: string): void {
  try {
    scalarWriters[field.type](out, json, field);
  } catch (error) {
    if (error instanceof JsonFault) fail(path, error.message);
    throw error;
  }
}

const scalarWriters: Record<ScalarType, (out: WireWriter, json: unknown, field: FieldSpec) => void> = {
  string: (out, json) => writeBlob(out, Buffer.from(textOf(json))),
  bytes: (out, json) => writeBlob(out, bytesOf(json)),
  id: (out, json) => writeBlob(out, idOf(json)),
  bool: (out, json) => out.varint32(booleanOf(json) ? 1 : 0),
  double: (out, json) => out.double(numberOf(json)),
  enum: (out, json, field) => writeInteger(out, enumOf(json, field.names ?? {}), 'varint64'),
  uint32: (out, json) => writeInteger(out, integerOf(json, ...UINT32), 'varint64'),
  fixed32: (out, json) => out.fixed32(Number(integerOf(json, ...UINT32)) | 0),
  sint32: (out, json) => {
    const value = Number(integerOf(json, ...INT32));
    out.varint32((value << 1) ^ (value >> 31));
  },
  int64: (out, json) => writeInteger(out, integerOf(json, ...INT64), 'varint64'),
  uint64: (out, json) => writeInteger(out, integerOf(json, ...UINT64), 'varint64'),
  fixed64: (out, json) => writeInteger(out, integerOf(json, ...UINT64), 'fixed64'),
  sfixed64: (out, json) => writeInteger(out, integerOf(json, ...INT64), 'fixed64'),
};

function writeInteger(out: WireWriter, value: bigint, as: 'varint64' | 'fixed64'): void {
  out[as](Number(BigInt.asIntN(32, value)), Number(BigInt.asIntN(32, value >> 32n)));
}

function writeBlob(out: WireWriter, bytes: Uint8Array): void {
  out.varint32(bytes.length);
  out.raw(bytes);
}

export function fail(path: string, message: string): never {
  throw new OtlpDecodeError(path === '' ? `the request: ${message}` : `${path}: ${message}`);
}
