import type { WireReader } from '@signaldb/otlp';

/** The only field of an ArrayValue and of a KeyValueList. */
const VALUES = 0b10;

/**
 * Moves to the next element of the ArrayValue or KeyValueList that ends at `end`. Returns where the element ends, or -1
 * if there is none.
 */
export function nextElement(wire: WireReader, end: number): number {
  while (wire.pos < end) {
    const tag = wire.tag(end);
    if (tag === 0x0a) return (wire.length(end) + wire.pos) | 0;
    wire.skip(tag, end, VALUES);
  }
  return -1;
}
