// The samples of a cell as bytes, which merges copy without decoding them. Times and decimal values are stored as
// differences in a frame of reference, split into byte planes. packages/query/metric-engine/docs/metric-roll-ups-format.md has the layout.
import { withCapacity } from '@signaldb/hash';
import type { Labels, StoredSeries } from '@signaldb/promql';
import { countUpTo } from '@signaldb/query-kit';
import { hourMs } from '@signaldb/side-files/day-index';
import { firstHourIn } from '../cell.ts';
import { scales } from '../floats.ts';

/** The lowest bits of a cell's flags are the position of its scale, or `unscaled`. */
const [scaleBits, unscaled, hasStaleFlag, mixedFlag, deltaFlag] = [7, 7, 8, 16, 32];
/** The differences of such integers, and their differences, are exact. */
const wholeMax = 2 ** 50;
const lengthBytes = 4;
const headerBytesMax = 104;
const sampleBytesMax = 20;

/** The position that follows the cell at `at`. */
export const endOfCell = (bytes: Uint8Array, at: number): number =>
  at + lengthBytes + (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24));

/** Returns false unless the scale makes all values integers without loss. */
function scaleInto(wholes: Float64Array, values: Float64Array, count: number, scale: number): boolean {
  for (let i = 0; i < count; i++) {
    const whole = Math.floor(values[i]! * scale + 0.5);
    if (whole / scale !== values[i] || Math.abs(whole) > wholeMax || Object.is(values[i], -0)) return false;
    wholes[i] = whole;
  }
  return true;
}

const commonDivisor = (a: number, b: number): number => (b === 0 ? a : commonDivisor(b, a % b));

/** Appends cells to `bytes`. */
export class SamplePacker {
  bytes = new Uint8Array(1024);
  length = 0;
  #wholes = new Float64Array(128);
  #values = new Float64Array(128);

  /** Adds the hour from `startMs` on. Without a series, the cell is empty. */
  add(series: StoredSeries | undefined, startMs: number, isMixed: boolean): void {
    const from = series ? countUpTo(series.timesMs, startMs - 1) : 0;
    const count = series ? countUpTo(series.timesMs, startMs + hourMs - 1) - from : 0;
    const start = this.length;
    this.bytes = withCapacity(this.bytes, start + headerBytesMax + sampleBytesMax * count);
    this.length += lengthBytes;
    if (count > 0) this.#writeSamples(series!, from, count, startMs, isMixed ? mixedFlag : 0);
    for (let i = 0; i < lengthBytes; i++) this.bytes[start + i] = (this.length - start - lengthBytes) >> (8 * i);
  }

  #writeSamples(series: StoredSeries, from: number, count: number, startMs: number, flags: number): void {
    this.#wholes = withCapacity(this.#wholes, count);
    this.#values = withCapacity(this.#values, count);
    const { timesMs, stale, deltaStartsMs } = series;
    const wholes = this.#wholes;
    const values = this.#values;
    const hasStale = stale?.subarray(from, from + count).some(Boolean);
    const flagsAt = this.length++;
    this.#writeInteger(count);
    for (let i = 0; i < count; i++) {
      wholes[i] = timesMs[from + i]! - startMs;
      values[i] = series.values[from + i]!;
    }
    this.#writeWholes(count);
    if (hasStale) {
      for (let i = 0; i < count; i++) {
        this.bytes[this.length++] = stale![from + i]!;
        // The value of a marker is unused, and must not decide the scale.
        if (stale![from + i]) values[i] = i > 0 ? values[i - 1]! : 0;
      }
    }
    const scale = scales.findIndex((factor) => scaleInto(wholes, values, count, factor));
    this.bytes[flagsAt] =
      flags | (hasStale ? hasStaleFlag : 0) | (deltaStartsMs ? deltaFlag : 0) | (scale < 0 ? unscaled : scale);
    if (scale < 0) this.#writeFloats(count);
    else this.#writeWholes(count);
    if (!deltaStartsMs) return;
    // A delta usually starts at the previous sample, so these pauses take no space.
    this.#writeInteger(timesMs[from]! - deltaStartsMs[from]!);
    for (let i = 1; i < count; i++) wholes[i - 1] = deltaStartsMs[from + i]! - timesMs[from + i - 1]!;
    if (count > 1) this.#writeWholes(count - 1);
  }

  #writeInteger(integer: number): void {
    let left = integer < 0 ? -2 * integer - 1 : 2 * integer;
    for (; left >= 128; left = Math.floor(left / 128)) this.bytes[this.length++] = left | 128;
    this.bytes[this.length++] = left;
  }

  #writeWholes(count: number): void {
    const { bytes } = this;
    const wholes = this.#wholes;
    let least = count > 1 ? wholes[1]! - wholes[0]! : 0;
    let most = least;
    for (let i = count - 1; i > 0; i--) {
      const difference = wholes[i]! - wholes[i - 1]!;
      wholes[i] = difference;
      if (difference < least) least = difference;
      if (difference > most) most = difference;
    }
    let unit = most - least;
    for (let i = 1; i < count && unit > 1; i++) unit = commonDivisor(wholes[i]! - least, unit);
    this.#writeInteger(wholes[0]!);
    this.#writeInteger(least);
    this.#writeInteger(unit);
    let at = this.length + 1;
    let planes = 0;
    for (; unit > 0 && unit <= most - least; unit *= 256, planes++)
      for (let i = 1; i < count; i++) bytes[at++] = (wholes[i]! - least) / unit;
    bytes[this.length] = planes;
    this.length = at;
  }

  #writeFloats(count: number): void {
    const floats = new Uint8Array(this.#values.buffer);
    for (let plane = 0; plane < 8; plane++)
      for (let i = 0; i < count; i++) this.bytes[this.length++] = floats[8 * i + plane]!;
  }
}

/** Joins cells into a series. */
export class SampleUnpacker {
  #timesMs = new Float64Array(128);
  #values = new Float64Array(128);
  #stale = new Uint8Array(128);
  #startsMs = new Float64Array(0);
  #count = 0;
  #flags = 0;
  #at = 0;

  /** Appends the cell at `at`, whose hour begins at `startMs`. */
  add(bytes: Uint8Array, at: number, startMs: number): void {
    this.#at = at + lengthBytes;
    if (this.#at === endOfCell(bytes, at)) return;
    const flags = bytes[this.#at++]!;
    const from = this.#count;
    const to = (from + this.#readInteger(bytes)) | 0;
    if (to > this.#timesMs.length) {
      this.#timesMs = withCapacity(this.#timesMs, to);
      this.#values = withCapacity(this.#values, this.#timesMs.length);
      this.#stale = withCapacity(this.#stale, this.#timesMs.length);
    }
    const hadDeltas = this.#flags & deltaFlag;
    this.#count = to;
    this.#flags |= flags;
    this.#readWholes(bytes, this.#timesMs, from, startMs, 1);
    if (flags & hasStaleFlag) for (let i = from; i < to; i++) this.#stale[i] = bytes[this.#at++]!;
    if ((flags & scaleBits) === unscaled) this.#readFloats(bytes, from);
    else this.#readWholes(bytes, this.#values, from, 0, scales[flags & scaleBits]!);
    if (!(this.#flags & deltaFlag)) return;
    this.#startsMs = withCapacity(this.#startsMs, to);
    if (!hadDeltas) this.#startsMs.fill(NaN, 0, from);
    if (flags & deltaFlag) this.#readStarts(bytes, from);
    else this.#startsMs.fill(NaN, from, to);
  }

  /** Appends the `wanted` ones of consecutive cells. Both are masks of the hours from `dayMs` on. */
  addCells(bytes: Uint8Array, hours: number, wanted: number, dayMs: number): void {
    for (let left = hours, at = 0; left !== 0; left &= left - 1, at = endOfCell(bytes, at))
      if (left & -left & wanted) this.add(bytes, at, dayMs + firstHourIn(left) * hourMs);
  }

  /** Returns the added samples, which are valid until the next `add`, and starts the next series. */
  take(labels: Labels = []): StoredSeries & { readonly isMixed: boolean } {
    const count = this.#count;
    const stale = this.#flags & hasStaleFlag ? this.#stale.slice(0, count) : undefined;
    const isMixed = (this.#flags & mixedFlag) !== 0;
    const deltaStartsMs = this.#flags & deltaFlag ? this.#startsMs.subarray(0, count) : undefined;
    if (stale) this.#stale.fill(0, 0, count);
    this.#count = this.#flags = 0;
    const timesMs = this.#timesMs.subarray(0, count);
    const values = this.#values.subarray(0, count);
    return { labels, timesMs, values, histograms: undefined, stale, deltaStartsMs, isMixed };
  }

  #readStarts(bytes: Uint8Array, from: number): void {
    const [timesMs, startsMs, to] = [this.#timesMs, this.#startsMs, this.#count];
    startsMs[from] = timesMs[from]! - this.#readInteger(bytes);
    if (to - from > 1) this.#readWholes(bytes, startsMs, from + 1, 0, 1);
    for (let i = from + 1; i < to; i++) startsMs[i]! += timesMs[i - 1]!;
  }

  #readInteger(bytes: Uint8Array): number {
    let byte = bytes[this.#at++]!;
    const isNegative = byte & 1;
    let half = (byte & 127) >> 1;
    for (let unit = 64; byte >= 128; unit *= 128) {
      byte = bytes[this.#at++]!;
      half += (byte & 127) * unit;
    }
    return isNegative ? -half - 1 : half;
  }

  #readWholes(bytes: Uint8Array, into: Float64Array, from: number, offset: number, scale: number): void {
    let whole = offset + this.#readInteger(bytes);
    const least = this.#readInteger(bytes);
    const unit = this.#readInteger(bytes);
    const planes = bytes[this.#at++]!;
    const to = this.#count;
    const stride = to - from - 1;
    into[from] = whole / scale;
    if (planes === 0 && scale === 1) for (let i = from + 1; i < to; i++) into[i] = whole += least;
    else if (planes === 1 && scale === 1)
      for (let i = from + 1, at = this.#at; i < to; i++) into[i] = whole += least + bytes[at++]! * unit;
    else if (planes === 2)
      for (let i = from + 1, at = this.#at; i < to; i++, at++) {
        whole += least + (bytes[at]! | (bytes[at + stride]! << 8)) * unit;
        into[i] = whole / scale;
      }
    else
      for (let i = from + 1, at = this.#at; i < to; i++, at++) {
        let units = 0;
        for (let plane = planes - 1; plane >= 0; plane--) units = units * 256 + bytes[at + plane * stride]!;
        whole += least + units * unit;
        into[i] = whole / scale;
      }
    this.#at += planes * stride;
  }

  #readFloats(bytes: Uint8Array, from: number): void {
    const floats = new Uint8Array(this.#values.buffer);
    for (let plane = 0, at = this.#at; plane < 8; plane++)
      for (let i = from; i < this.#count; i++) floats[8 * i + plane] = bytes[at++]!;
  }
}
