// Finds the series and the log streams of a request without decoding it to rows.

import { hashBytes } from '@signaldb/hash';
import { decimalOf, doubleOf, type WireReader } from '@signaldb/otlp';
import { ValueKind } from '../attributes/kinds.ts';
import { ValueCursor } from '../attributes/value-cursor.ts';
import { metricTypes } from '../metric-types.ts';
import { NamespaceCursor } from '../numbering/namespace-cursor.ts';
import { Labels, Symbols } from '../remote-write/labels.ts';
import { readInteger } from '../remote-write/numbers.ts';
import type { RemoteWriteEncoding } from '../remote-write/payload.ts';

export type LabelPairs = [name: string, value: string][];

/** A field of a request that belongs to one series or stream. A walk reuses one object for all of them. */
class SeriesField {
  /** The position of the field's tag. */
  start = 0;
  end = 0;
  namespace = new NamespaceCursor();
  /** The time of its newest sample or line, in Unix milliseconds. */
  newestMs = 0;
  /** The halves of a 64-bit hash of the labels. Each is a sum, so the order of the labels doesn't matter. */
  first = 0;
  second = 0;
  labels: () => LabelPairs = () => [];

  addLabel({ view }: WireReader, namePos: number, nameLength: number, valuePos: number, valueLength: number): void {
    const name = hashBytes(view, namePos, nameLength, nameLength);
    this.first = (this.first + hashBytes(view, valuePos, valueLength, name + valueLength)) | 0;
    this.second = (this.second + hashBytes(view, valuePos, valueLength, Math.imul(name, 0x2545f491) + 1)) | 0;
  }
}

export type SeriesWalk = (wire: WireReader, visit: (field: SeriesField) => void) => void;

/** Which resource attributes are the labels of a log stream. */
export interface StreamLabels {
  readonly attributes: ReadonlySet<string>;
  /** For records of the instrumentation scope with this name, all are. */
  readonly allInScope: string;
}

type Range = readonly [start: number, end: number];

const noRange: Range = [0, 0];
const shownBytesMax = 200;
const decoder = new TextDecoder();
const stringAt = ({ bytes }: WireReader, [start, end]: Range) =>
  decoder.decode(bytes.subarray(start, Math.min(end, start + shownBytesMax)));

/** Calls `visit` with the content of each length-delimited field that has this tag, and with the tag's position. */
function eachField(wire: WireReader, [start, end]: Range, tag: number, visit: (content: Range, at: number) => void) {
  for (wire.pos = start; wire.pos < end; ) {
    const at = wire.pos;
    const found = wire.tag(end);
    if (found !== tag) wire.skip(found, end);
    else {
      const next = wire.length(end) + wire.pos;
      visit([wire.pos, next], at);
      wire.pos = next;
    }
  }
}

function lastField(wire: WireReader, message: Range, tag: number): Range {
  let last = noRange;
  eachField(wire, message, tag, (content) => {
    last = content;
  });
  return last;
}

/** Reads a time of OTLP. Without one, a record counts as new. */
function timeMsOf(wire: WireReader, [start, end]: Range, tag: number): number {
  for (wire.pos = start; wire.pos < end; ) {
    const found = wire.tag(end);
    wire.skip(found, end);
    if (found === tag && wire.hi !== 0) return ((wire.hi >>> 0) * 2 ** 32 + (wire.lo >>> 0)) / 1e6;
  }
  return Number.POSITIVE_INFINITY;
}

/** Visits each `TimeSeries` of remote write. */
const remoteWriteWalk =
  (version: 1 | 2): SeriesWalk =>
  (wire, visit) => {
    const [field, labels, symbols] = [new SeriesField(), new Labels(), new Symbols()];
    field.labels = () =>
      Array.from({ length: labels.end >> 2 }, (_, i) => [
        labels.text(wire, 4 * i, shownBytesMax),
        labels.text(wire, 4 * i + 2, shownBytesMax),
      ]);
    for (wire.pos = 0; version === 2 && wire.pos < wire.size; ) {
      const tag = wire.tag(wire.size);
      if (tag === 0x22) symbols.read(wire, wire.size);
      else wire.skip(tag, wire.size);
    }
    const histogramTag = version === 1 ? 0x22 : 0x1a;
    eachField(wire, [0, wire.size], version === 1 ? 0x0a : 0x2a, ([, end], at) => {
      field.start = at;
      field.end = end;
      field.first = field.second = 0;
      field.newestMs = Number.NEGATIVE_INFINITY;
      labels.clear();
      if (version === 1) labels.readShortLabels(wire, end);
      while (wire.pos < end) {
        const tag = wire.tag(end);
        if (version === 1 && tag === 0x0a) labels.readLabel(wire, end);
        else if (version === 2 && (tag === 0x0a || tag === 0x08)) labels.readReferences(wire, tag, end, symbols);
        else if (tag !== 0x12 && tag !== 0x1a && tag !== 0x22) wire.skip(tag, end);
        else {
          const timeTag = tag === 0x12 ? 0x10 : tag === histogramTag ? 0x78 : 0x18;
          field.newestMs = Math.max(field.newestMs, sampleTimeMs(wire, wire.length(end) + wire.pos, timeTag));
        }
      }
      const { places } = labels;
      for (let i = 0; i + 4 <= labels.end; i += 4)
        if (places[i + 3] !== 0) field.addLabel(wire, places[i]!, places[i + 1]!, places[i + 2]!, places[i + 3]!);
      field.namespace.readLabels(wire, labels);
      visit(field);
    });
  };

function sampleTimeMs(wire: WireReader, end: number, timeTag: number): number {
  let timeMs = 0;
  while (wire.pos < end) {
    const tag = wire.tag(end);
    if (tag === timeTag) timeMs = readInteger(wire, end);
    else wire.skip(tag, end);
  }
  return timeMs;
}

interface Attribute {
  readonly key: Range;
  /** An `AnyValue`. */
  readonly value: Range;
}

function attributesOf(wire: WireReader, message: Range, tag: number, found: Attribute[] = []): Attribute[] {
  eachField(wire, message, tag, (pair) =>
    found.push({ key: lastField(wire, pair, 0x0a), value: lastField(wire, pair, 0x12) }),
  );
  return found;
}

function addAttributes(field: SeriesField, wire: WireReader, attributes: readonly Attribute[]): void {
  for (const { key, value } of attributes) field.addLabel(wire, key[0], key[1] - key[0], value[0], value[1] - value[0]);
}

function labelOf(wire: WireReader, { key, value }: Attribute): [string, string] {
  const cursor = new ValueCursor();
  cursor.read(wire, ...value);
  const { kind, lo, hi } = cursor;
  const name = stringAt(wire, key);
  if (kind === ValueKind.Text) return [name, stringAt(wire, [cursor.pos, cursor.end])];
  if (kind === ValueKind.Int) return [name, decimalOf(lo, hi)];
  if (kind === ValueKind.Double) return [name, String(doubleOf(lo, hi))];
  if (kind === ValueKind.Bool) return [name, String(lo !== 0)];
  return [name, Buffer.from(wire.bytes.subarray(...value).subarray(0, shownBytesMax)).toString('base64')];
}

/** Visits each resource of an OTLP request with its attributes. */
function eachResource(wire: WireReader, visit: (group: Range, attributes: readonly Attribute[]) => void): void {
  eachField(wire, [0, wire.size], 0x0a, (group) => {
    const attributes: Attribute[] = [];
    eachField(wire, group, 0x0a, (resource) => attributesOf(wire, resource, 0x0a, attributes));
    visit(group, attributes);
  });
}

function namespaceOfResource(wire: WireReader, group: Range): NamespaceCursor {
  const namespace = new NamespaceCursor();
  namespace.readAttributes(wire, ...lastField(wire, group, 0x0a), 0x0a);
  return namespace;
}

/** Maps the protobuf tag of a metric's data to the tag of its points' attributes. */
const attributeTags = new Map(
  metricTypes.map(({ field, point }) => [(field << 3) | 2, (point.byName.get('attributes')!.number << 3) | 2]),
);

/** Visits each data point of OTLP. Its series is the metric's name with the attributes of point and resource. */
const metricsWalk: SeriesWalk = (wire, visit) => {
  const field = new SeriesField();
  eachResource(wire, (group, ofResource) => {
    const resource = new SeriesField();
    addAttributes(resource, wire, ofResource);
    field.namespace = namespaceOfResource(wire, group);
    const hasNamespace = field.namespace.hash !== 0;
    const visitMetric = (metric: Range) => {
      const name = lastField(wire, metric, 0x0a);
      const visitPoint = (point: Range, at: number, attributeTag: number) => {
        const own = attributesOf(wire, point, attributeTag);
        field.start = at;
        field.end = point[1];
        if (!hasNamespace) field.namespace.readAttributes(wire, point[0], point[1], attributeTag);
        field.first = resource.first;
        field.second = resource.second;
        field.addLabel(wire, 0, 0, name[0], name[1] - name[0]);
        addAttributes(field, wire, own);
        field.newestMs = timeMsOf(wire, point, 0x19);
        field.labels = () => [
          ['__name__', stringAt(wire, name)],
          ...[...own, ...ofResource].map((each) => labelOf(wire, each)),
        ];
        visit(field);
      };
      // As in protobuf, only the last member of the metric's `oneof` counts.
      let data = { content: noRange, attributeTag: 0 };
      for (const [tag, attributeTag] of attributeTags) {
        const content = lastField(wire, metric, tag);
        if (content[0] > data.content[0]) data = { content, attributeTag };
      }
      eachField(wire, data.content, 0x0a, (point, at) => visitPoint(point, at, data.attributeTag));
    };
    eachField(wire, group, 0x12, (scope) => eachField(wire, scope, 0x12, visitMetric));
  });
};

/** The walk over a request with metrics. */
export const walkOf = (encoding: 'protobuf' | RemoteWriteEncoding): SeriesWalk =>
  encoding === 'protobuf' ? metricsWalk : remoteWriteWalk(encoding === 'remote-write-1' ? 1 : 2);

/** Visits each `ScopeLogs` of OTLP. */
export const logsWalk =
  (streamLabels: StreamLabels): SeriesWalk =>
  (wire, visit) =>
    eachResource(wire, (group, attributes) => {
      const namespace = namespaceOfResource(wire, group);
      const streamOf = (labels: readonly Attribute[]) => {
        const field = new SeriesField();
        field.namespace = namespace;
        addAttributes(field, wire, labels);
        field.labels = () => labels.map((each) => labelOf(wire, each));
        return field;
      };
      const withAll = streamOf(attributes);
      const withSome = streamOf(attributes.filter(({ key }) => streamLabels.attributes.has(stringAt(wire, key))));
      eachField(wire, group, 0x12, (scopeLogs, at) => {
        const scope = stringAt(wire, lastField(wire, lastField(wire, scopeLogs, 0x0a), 0x0a));
        const field = scope === streamLabels.allInScope ? withAll : withSome;
        field.start = at;
        field.end = scopeLogs[1];
        field.newestMs = Number.NEGATIVE_INFINITY;
        eachField(wire, scopeLogs, 0x12, (record) => {
          field.newestMs = Math.max(field.newestMs, timeMsOf(wire, record, 0x09));
        });
        visit(field);
      });
    });

/** Visits each scope of OTLP's logs or traces that has items. It reads neither labels nor times. */
export const scopesWalk: SeriesWalk = (wire, visit) => {
  const field = new SeriesField();
  eachField(wire, [0, wire.size], 0x0a, (group) => {
    field.namespace = namespaceOfResource(wire, group);
    eachField(wire, group, 0x12, ([, end], at) => {
      field.start = at;
      field.end = end;
      while (wire.pos < end) {
        const tag = wire.tag(end);
        if (tag === 0x12) return visit(field);
        wire.skip(tag, end);
      }
    });
  });
};
