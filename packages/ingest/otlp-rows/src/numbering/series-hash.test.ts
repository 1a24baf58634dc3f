import { expect, it } from '@jest/globals';
import { WireReader } from '@signaldb/otlp';
import { SeriesHash } from './series-hash.ts';

const count = 2 ** 18;
const labels = '\n\x12__name__http_requests_total\n\x0binstance10.0.0.0:9100\n\x03podcart-00000-aaaaa';

/** Writes the digits of a number in a base to some places. */
const digits = (places: number[], base: number, first: number) => (bytes: Uint8Array, number: number) => {
  for (let i = 0, rest = number; i < places.length; i++, rest = Math.floor(rest / base))
    bytes[places[i]!] = first + (rest % base);
};
// If two prefixes collide by chance, so do all of their continuations. One seed in some hundreds does that, so it is fixed.
const start = Object.assign(new SeriesHash(), { a: 1, b: 2, c: 3 });
const topBytes = Array.from({ length: 18 }, (_, i) => 4 * i + 3);

it.each([
  ['a counter', digits([60, 59, 58, 57, 56, 55], 10, 48)],
  ['letters at the end', digits([71, 70, 69, 68], 26, 97)],
  ['the top bytes of adjacent words', digits([3, 7, 11], 64, 48)],
  ['one bit of each word', digits(topBytes, 2, 127)],
  ['two halves of adjacent words', digits([3, 5, 7, 9], 32, 64)],
])('collides in each lane only by chance, for labels that differ in %s', (_, write) => {
  const wire = new WireReader(Buffer.from(labels.padEnd(72)));
  const hash = new SeriesHash();
  const lanes = [0, 1, 2].map(() => new Int32Array(count));
  for (let i = 0; i < count; i++) {
    write(wire.bytes, i);
    hash.copy(start);
    hash.addBytes(wire, 0, wire.size);
    lanes[0]![i] = hash.a;
    lanes[1]![i] = hash.b;
    lanes[2]![i] = hash.c;
  }
  // By chance, there are about 8 in each lane.
  for (const lane of lanes) expect(lane.sort().filter((value, i) => value === lane[i + 1]).length).toBeLessThan(50);
});

it('depends on every byte, and on where the pieces end', () => {
  const hashes = new Set<string>();
  const hash = new SeriesHash();
  let inputs = 0;
  for (let length = 0; length <= 12; length++)
    for (let changed = -1; changed < length; changed++)
      for (let cut = 0; cut <= length; cut++, inputs++) {
        const wire = new WireReader(new Uint8Array(length).map((_, i) => Number(i === changed)));
        hash.reset(1);
        hash.addBytes(wire, 0, cut);
        hash.addBytes(wire, cut, length - cut);
        hashes.add(`${hash.a} ${hash.b} ${hash.c}`);
      }
  expect(hashes.size).toBe(inputs);
});
