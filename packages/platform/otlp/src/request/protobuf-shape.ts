// Finds out what a protobuf body is if it yields no rows. The requests of all signals have the same field numbers down
// to their items, and protobuf skips what it doesn't know, so decoding alone doesn't tell.
import { WireError } from '../errors.ts';
import type { FieldSpec, MessageSpec } from '../json/messages.ts';
import { pathAt } from '../json/path.ts';
import { wireTypeOf } from '../json/write-scalars.ts';
import { WireReader } from '../wire/reader.ts';
import { validUtf8 } from '../wire/utf8.ts';
import { isContainer, otherSignals } from './structure.ts';

/** The beginning of a body is enough to recognize it. */
const fieldsMax = 2000;
const depthMax = 32;

/** Describes the first field that may hold items but isn't read as such. Undefined if there is none. */
export function ignoredField(request: MessageSpec, bytes: Uint8Array): string | undefined {
  const { misfit } = compare(request, bytes, 'containers');
  if (misfit === undefined) return undefined;
  return `${pathAt(request, bytes, misfit.offset) || 'the request'}: ${misfit.message} (byte ${misfit.offset})`;
}

/** The name of another signal whose request has exactly the fields of the body. */
export function likelySignal(request: MessageSpec, bytes: Uint8Array): string | undefined {
  const fitting = otherSignals(request).find(([, other]) => {
    const { misfit, itemFields } = compare(other, bytes, 'all');
    return misfit === undefined && itemFields > 0;
  });
  return fitting?.[0];
}

/**
 * The trace in an answer of Tempo's `/api/v2/traces`, or undefined if the body is something else. The answer has one
 * more level than a request. So where a request has a resource, whose field 2 is a number, the answer has a message.
 */
export function wrappedTrace(bytes: Uint8Array): Uint8Array | undefined {
  const wire = new WireReader(bytes);
  const enter = (end: number): number => (wire.pos < end && wire.tag(end) === 0x0a ? wire.length(end) + wire.pos : -1);
  let skipped = 0;
  try {
    const traceEnd = enter(bytes.length);
    const trace = bytes.subarray(wire.pos, traceEnd);
    const end = enter(traceEnd);
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x12) return trace;
      // In the answer, a resource is followed by its scopes at once.
      if (tag !== 0x0a || ++skipped > 1) break;
      wire.skip(tag, end);
    }
    return undefined;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** @param checked where unknown fields are a misfit */
function compare(request: MessageSpec, bytes: Uint8Array, checked: 'containers' | 'all') {
  const wire = new WireReader(bytes);
  // `itemFields` counts the fields that show that there is a span, a log record or a metric.
  let [fields, itemFields] = [0, 0];

  function walk(spec: MessageSpec, end: number, depth: number): void {
    while (wire.pos < end && fields++ < fieldsMax) {
      const at = wire.pos;
      const tag = wire.tag(end);
      const field = spec.byNumber.get(tag >>> 3);
      if (spec.name === 'Span' ? field?.type === 'id' : ['LogRecord', 'Metric'].includes(spec.name)) itemFields++;
      if (field === undefined && (checked === 'all' || (isContainer(spec) && (tag & 7) === 2)))
        throw new WireError(`field ${tag >>> 3} is not a field of OTLP here`, at);
      if (field !== undefined && !hasWireType(field, tag & 7))
        throw new WireError(`field ${tag >>> 3} has wire type ${tag & 7}, which doesn't match its type`, at);
      if (field === undefined || (tag & 7) !== 2) {
        wire.skip(tag, end);
        continue;
      }
      const next = wire.length(end) + wire.pos;
      if (typeof field.type !== 'string' && depth < depthMax) walk(field.type, next, depth + 1);
      else if (checked === 'all' && !isPlausible(field, bytes.subarray(wire.pos, next)))
        throw new WireError(`field ${tag >>> 3} has another type`, at);
      wire.pos = next;
    }
  }

  try {
    walk(request, bytes.length, 0);
    return { misfit: undefined, itemFields };
  } catch (error) {
    if (error instanceof WireError) return { misfit: error, itemFields };
    throw error;
  }
}

function hasWireType({ type, repeated }: FieldSpec, wireType: number): boolean {
  return typeof type === 'string' ? wireType === wireTypeOf(type) || (repeated && wireType === 2) : wireType === 2;
}

function isPlausible({ type }: FieldSpec, content: Uint8Array): boolean {
  if (type === 'id') return [0, 8, 16].includes(content.length);
  return type !== 'string' || validUtf8(content, 0, content.length);
}
