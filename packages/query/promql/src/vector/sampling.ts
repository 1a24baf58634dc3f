// `limit_ratio`. It keeps the same series as Prometheus, which chooses by the XXH64 of their encoded labels.
// See https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md.
import { QueryError } from '@signaldb/query-kit/errors';
import { annotations } from './annotations.ts';
import { workOf } from './budget.ts';
import type { Frame } from './frame.ts';
import type { Labels } from './labels.ts';
import { hasSamples, type Scalar, type Vector } from './series.ts';

const prime1 = 0x9e3779b185ebca87n;
const prime2 = 0xc2b2ae3d27d4eb4fn;
const prime3 = 0x165667b19e3779f9n;
const prime4 = 0x85ebca77c2b2ae63n;
const prime5 = 0x27d4eb2f165667c5n;
const stripeBytes = 32;
/** Hashing labels takes about as long as this many floats. */
const workPerHash = 1000;

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint => wrap(value << bits) | (wrap(value) >> (64n - bits));
const round = (state: bigint, lane: bigint): bigint => wrap(rotate(state + lane * prime2, 31n) * prime1);

function hashOfStripes(bytes: Buffer): bigint {
  let states = [prime1 + prime2, prime2, 0n, -prime1];
  for (let at = 0; at + stripeBytes <= bytes.length; at += stripeBytes)
    states = states.map((state, i) => round(state, bytes.readBigUInt64LE(at + 8 * i)));
  const sum = [1n, 7n, 12n, 18n].reduce((total, bits, i) => total + rotate(states[i]!, bits), 0n);
  return states.reduce((hash, state) => wrap((hash ^ round(0n, state)) * prime1 + prime4), sum);
}

function xxh64(bytes: Buffer): bigint {
  const { length } = bytes;
  let hash = (length >= stripeBytes ? hashOfStripes(bytes) : prime5) + BigInt(length);
  let at = length - (length % stripeBytes);
  for (; at + 8 <= length; at += 8) hash = rotate(hash ^ round(0n, bytes.readBigUInt64LE(at)), 27n) * prime1 + prime4;
  for (; at + 4 <= length; at += 4)
    hash = rotate(hash ^ (BigInt(bytes.readUInt32LE(at)) * prime1), 23n) * prime2 + prime3;
  for (; at < length; at++) hash = rotate(hash ^ (BigInt(bytes[at]!) * prime5), 11n) * prime1;
  hash = wrap(hash);
  hash = wrap((hash ^ (hash >> 33n)) * prime2);
  hash = wrap((hash ^ (hash >> 29n)) * prime3);
  return hash ^ (hash >> 32n);
}

/** A number from 0 to 1. Each name and value follows its length, which is one byte, or 255 and three bytes. */
function positionOf(labels: Labels): number {
  const parts = labels.flatMap((text) => {
    const bytes = Buffer.from(text);
    const { length } = bytes;
    return [Buffer.from(length < 255 ? [length] : [255, length, length >> 8, length >> 16]), bytes];
  });
  return Number(xxh64(Buffer.concat(parts))) / 2 ** 64;
}

/** Evaluates `limit_ratio`, whose parameter is at `offset` in the query. The ratio `r - 1` keeps the series that `r` drops. */
export async function limitRatio(frame: Frame, ratios: Scalar, vector: Vector, offset: number): Promise<Vector> {
  if (ratios.some(Number.isNaN)) throw new QueryError('EXECUTION', 'Ratio value is NaN');
  const [least, greatest] = [ratios.reduce((a, b) => Math.min(a, b)), ratios.reduce((a, b) => Math.max(a, b))];
  if (greatest > 1) frame.annotate(annotations.invalidRatio(greatest), offset);
  if (least < -1) frame.annotate(annotations.invalidRatio(least), offset);
  for (const series of vector) {
    const position = positionOf(series.labels);
    frame.filter(series, (step) => (ratios[step]! < 0 ? position >= 1 + ratios[step]! : position < ratios[step]!));
    if (frame.budget.recordWork(workPerHash + workOf(series, series.steps.length))) await frame.budget.pause();
  }
  return vector.filter(hasSamples);
}
