// Random traces and queries that match each other often, for tests that compare an engine with the reference
// interpreter.
import type { AttributeValue, PlainSpan, PlainTrace } from './plain-trace.ts';

/** Returns an integer from 0 up to, but not including, `below`. */
export type Random = (below: number) => number;

/** Random numbers that depend only on the seed. */
export function seededRandom(seed: number): Random {
  let state = BigInt(seed) * 2n + 1n;
  return (below) => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return Number(((state >> 33n) * BigInt(below)) >> 31n);
  };
}

/** Selects a random element. */
export const pickOne = <T>(random: Random, from: readonly T[]): T => from[random(from.length)]!;

const values: readonly AttributeValue[] = [
  ...[0n, 1n, 2n, 7n, 200n, 503n, -1n, 2n ** 62n, 2n ** 53n + 1n],
  ...[0.5, 2, 1e300, Number.NaN],
  ...['', 'x', 'y', 'xyz', 'Ä b', '200', 'é\n🐘'],
  ...[true, false],
  ...[['x', 'y'], [1n, 2n], [0.5, 1.5], [true], ['x', 1n], []],
];
const keys = ['a', 'b', 'c', 'http.status_code'];

const hex = (random: Random, digits: number) => Array.from({ length: digits }, () => random(16).toString(16)).join('');

/** Properties of random traces. */
export interface RandomTraceOptions {
  readonly spansMax?: number;
  /** Spans start within `spreadNs` after `startNs`. */
  readonly startNs?: bigint;
  readonly spreadNs?: bigint;
}

/**
 * Generates a trace. A tenth of them are unusual: cycles, spans that name themselves or a missing span as their parent,
 * several roots or none, equal span ids, negative durations.
 */
export function randomTrace(random: Random, options: RandomTraceOptions = {}): PlainTrace {
  const { spansMax = 12, startNs = 1_700_000_000_000_000_000n, spreadNs = 600_000_000_000n } = options;
  const isOdd = random(10) === 0;
  const start = startNs + (spreadNs * BigInt(random(1000))) / 1000n;
  const ids: string[] = [];
  const spans = Array.from({ length: 1 + random(spansMax) }, (_, i): PlainSpan => {
    const spanId = isOdd && i > 0 && random(6) === 0 ? pickOne(random, ids) : hex(random, 16);
    ids.push(spanId);
    return randomSpan(random, start, isOdd, spanId, parentOf(random, isOdd, ids, i));
  });
  return { traceId: hex(random, 32), spans: isOdd ? spans.toReversed() : spans };
}

function parentOf(random: Random, isOdd: boolean, ids: readonly string[], i: number): string | undefined {
  if (isOdd && random(4) === 0) return pickOne(random, [undefined, hex(random, 16), ids[i]]);
  return i === 0 ? undefined : ids[random(i)];
}

function randomSpan(
  random: Random,
  start: bigint,
  isOdd: boolean,
  spanId: string,
  parentSpanId: string | undefined,
): PlainSpan {
  const startNs = start + BigInt(random(2_000_000_000));
  const some = () =>
    Object.fromEntries(keys.filter(() => random(2) === 0).map((key) => [key, pickOne(random, values)]));
  const service = pickOne(random, ['shop', 'pay', 'db', undefined]);
  const each = <T>(make: () => T) => Array.from({ length: Math.max(0, random(5) - 2) }, make);
  return {
    spanId,
    ...(parentSpanId !== undefined && { parentSpanId }),
    name: pickOne(random, ['GET /', 'POST /cart', 'query', '']),
    kind: random(6),
    status: random(3),
    statusMessage: pickOne(random, ['', '', 'boom']),
    startNs,
    durationNs: BigInt(random(3) === 0 ? random(1000) : random(3_000_000_000)) * (isOdd && random(5) === 0 ? -1n : 1n),
    attributes: some(),
    resource: { ...some(), ...(service !== undefined && { 'service.name': service }) },
    scope: { name: pickOne(random, ['', 'lib']), version: pickOne(random, ['', '1.0']), attributes: some() },
    events: each(() => ({
      name: pickOne(random, ['exception', 'retry']),
      timeNs: startNs + BigInt(random(1_000_000)),
      attributes: some(),
    })),
    links: each(() => ({ traceId: hex(random, 32), spanId: hex(random, 16), attributes: some() })),
  };
}
