import { expect, it } from '@jest/globals';
import { hourMs } from '@signaldb/side-files/day-index';
import { endOfCell, SamplePacker, SampleUnpacker } from './packed-samples.ts';

const startMs = Date.UTC(2026, 0, 1);

it.each([
  [[7]],
  [[0, -0, 0]],
  [[NaN, 1, Infinity, -Infinity, 5e-324, 1e308, 1 / 3]],
  [[0.01, 0.07, -3.5, 123456789.12]],
  [[0.5, 1, 1.5]],
  [[0, 0, 1, 257]],
  [[4096, 40_960, 8192, 2 ** 40]],
  [[2 ** 50, -(2 ** 50), 2 ** 50, 1, 2 ** 50 - 1]],
  [[2 ** 53 - 1, 2 - 2 ** 53, 2 ** 53 + 2]],
  [Array.from({ length: 1800 }, (_, i) => (i ** 4 % 1_000_000_007) / 1e9)],
  [Array.from({ length: 1800 }, (_, i) => Math.sqrt(i))],
])('packs the values %# without loss', (numbers) => {
  const values = new Float64Array([...numbers, ...numbers]);
  const timesMs = new Float64Array([0, 1].flatMap((hour) => numbers.map((_, i) => startMs + hour * hourMs + i * i)));
  const unpacker = new SampleUnpacker();
  for (const staleAt of [0, values.length - 1, -1]) {
    const stale = staleAt < 0 ? undefined : new Uint8Array(values.length).with(staleAt, 1);
    const packer = new SamplePacker();
    // The third cell is empty.
    for (let hour = 0, at = 0; hour < 3; hour++, at = endOfCell(packer.bytes, at)) {
      packer.add({ labels: [], timesMs, values, stale, histograms: undefined }, startMs + hour * hourMs, false);
      unpacker.add(packer.bytes, at, startMs + hour * hourMs);
    }
    const found = unpacker.take();
    expect([found.timesMs.join(), found.stale?.join()]).toEqual([timesMs.join(), stale?.join()]);
    expect(values.findIndex((value, i) => i !== staleAt && !Object.is(value, found.values[i]))).toBe(-1);
  }
});
