// The parts of a series in remote write 1.0: https://prometheus.io/docs/specs/prw/remote_write_spec/
import type { WireWriter } from './wire/writer.ts';

/** Writes a label of a series. Both arguments are UTF-8. */
export function writeLabel(out: WireWriter, name: Uint8Array, value: Uint8Array): void {
  const label = out.open(1);
  out.bytes(1, name);
  out.bytes(2, value);
  out.close(label);
}

/** Writes a float sample or a stale marker of a series. */
export function writeSample(out: WireWriter, value: number | 'stale', timeMs: number): void {
  const sample = out.open(2);
  out.tag(1, 1);
  // A stale marker is a NaN with these bits, so any other NaN is written with the usual ones.
  if (value === 'stale') out.fixed64(2, 0x7ff0_0000);
  else out.double(Number.isNaN(value) ? Number.NaN : value);
  out.integerField(2, timeMs);
  out.close(sample);
}
