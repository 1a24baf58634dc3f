// Requests in JSON as they occur outside of SDKs: written by protobuf libraries, saved by the Collector's file
// exporter, or downloaded from Tempo, Grafana and Jaeger. docs/send/senders.md#from-a-file-of-otlp lists the forms.
import { OtlpDecodeError } from '../errors.ts';
import type { FieldSpec, MessageSpec } from '../json/messages.ts';
import { parseJsonSequence } from '../json/parse-json.ts';
import { type Member, writeJson } from '../json/to-protobuf.ts';
import { WireWriter } from '../wire/writer.ts';
import { holdsItems, isContainer, otherSignals } from './structure.ts';

/** Names are compared without case and underscores, so `trace_id` and `traceID` mean `traceId`. */
const folded = (name: string): string => name.replaceAll('_', '').toLowerCase();

/** The names that fields have in earlier versions of OTLP, and in the answers of Tempo. */
const earlierNames: ReadonlyMap<string, string> = new Map([
  ['resourceSpans', 'batches'],
  ['scopeSpans', 'instrumentationLibrarySpans'],
  ['scopeLogs', 'instrumentationLibraryLogs'],
  ['scopeMetrics', 'instrumentationLibraryMetrics'],
  ['scope', 'instrumentationLibrary'],
  ['logRecords', 'logs'],
]);

/**
 * By message, the members that only wrap its fields. Tempo (`trace`) and Jaeger (`result`) wrap a downloaded trace. Go's
 * `encoding/json` wraps each oneof.
 */
const wrappers: ReadonlyMap<string, readonly string[]> = new Map([
  ['ExportSpansServiceRequest', ['trace', 'result']],
  ['AnyValue', ['Value']],
  ['Metric', ['Data']],
  ['NumberDataPoint', ['Value']],
  ['Exemplar', ['Value']],
]);

const foldedFields = new Map<MessageSpec, ReadonlyMap<string, FieldSpec>>();

function fieldOf(spec: MessageSpec, name: string): FieldSpec | undefined {
  let fields = foldedFields.get(spec);
  if (fields === undefined) {
    const namesOf = (field: FieldSpec) => [field.name, earlierNames.get(field.name) ?? field.name];
    fields = new Map([...spec.byName.values()].flatMap((field) => namesOf(field).map((own) => [folded(own), field])));
    foldedFields.set(spec, fields);
  }
  return fields.get(folded(name));
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const hasData = (value: unknown): boolean =>
  isObject(value) ? Object.keys(value).length > 0 : value !== null && value !== '';

/** A request that was converted from JSON. */
export interface ConvertedRequest {
  readonly protobuf: Uint8Array;
  /** Describes the first ignored member that may hold items. */
  readonly ignored: string | undefined;
  /** Describes the first part of the body that isn't a request of this signal at all. */
  readonly foreign: string | undefined;
}

/** Converts one or several requests in JSON to one request in protobuf. @throws OtlpDecodeError */
export function convertJsonRequest(request: MessageSpec, body: Uint8Array): ConvertedRequest {
  // Protobuf is usually less than half as large as its JSON.
  const out = new WireWriter(body.length >> 1);
  let [ignored, foreign]: (string | undefined)[] = [];
  let place = '';

  function noteUnknown(spec: MessageSpec, [name, value]: Member, path: () => string, hasItemField: boolean): void {
    if (foreign !== undefined || !hasData(value) || (hasItemField && !isObject(value))) return;
    const [signal] = (spec === request && otherSignals(request).find(([, other]) => fieldOf(other, name))) || [];
    const isForeign = signal !== undefined || (spec === request && !hasItemField);
    if (ignored !== undefined && !isForeign) return;
    const member = `${place}${path() && `${path()}: `}${JSON.stringify(name.slice(0, 100))}`;
    const expected = [...spec.byName.values()].filter(holdsItems).map((field) => `"${field.name}"`);
    ignored =
      signal === undefined
        ? `${member} is not a field of OTLP here; expected ${expected.join(' or ')}`
        : `${member} holds ${signal}; send them to /v1/${signal}`;
    if (isForeign) foreign = ignored;
  }

  function standardMembers(spec: MessageSpec, members: Member[], path: () => string): Member[] {
    const unwrapped = members.flatMap(([name, value]): Member[] =>
      isObject(value) && wrappers.get(spec.name)?.includes(name) ? Object.entries(value) : [[name, value]],
    );
    const fields = unwrapped.map(([name]) => spec.byName.get(name) ?? fieldOf(spec, name));
    const hasItemField = fields.some((field) => field !== undefined && holdsItems(field));
    // Senders of the time when OTLP renamed its fields set both the new and the earlier one, with the same content.
    const standard = new Set(unwrapped.filter(([, value]) => hasData(value)).map(([name]) => name));
    return unwrapped.flatMap(([name, value], i): Member[] => {
      const field = fields[i];
      if (field === undefined && isContainer(spec)) noteUnknown(spec, [name, value], path, hasItemField);
      if (field === undefined || (field.name !== name && spec !== request && standard.has(field.name))) return [];
      return [[field.name, value]];
    });
  }

  for (const { json, line } of parseJsonSequence(body)) {
    place = line === undefined ? '' : `line ${line}: `;
    try {
      // A sequence of requests in protobuf is one request with all of their resources.
      writeJson(out, request, json, standardMembers);
    } catch (error) {
      throw error instanceof OtlpDecodeError ? new OtlpDecodeError(place + error.message, error.code) : error;
    }
  }
  return { protobuf: out.finish(), ignored, foreign };
}
