import { WireReader } from '@signaldb/otlp';

/** The tags from a request down to its data: resources, scopes, metrics, and then sums and both kinds of histograms. */
const path: readonly (readonly number[])[] = [[0x0a], [0x12], [0x12], [0x3a, 0x4a, 0x52]];
const [temporalityTag, delta] = [0x10, 1];

/** Whether a valid OTLP request with metrics, in protobuf, has a metric with delta temporality. */
export function hasDeltas(payload: Uint8Array): boolean {
  const wire = new WireReader(payload);
  function find(end: number, depth: number): boolean {
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (depth === path.length && tag === temporalityTag && (wire.bytes[wire.pos]! & 0x7f) === delta) return true;
      if (!path[depth]?.includes(tag)) wire.skip(tag, end);
      else if (find(wire.length(end) + wire.pos, depth + 1)) return true;
    }
    return false;
  }
  return find(wire.size, 0);
}
