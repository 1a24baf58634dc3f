// Divides the streams of a selector by their hashes, so that a plan holds only some of them. Streams that give the same
// series must be in the same share, so the hash leaves out replica labels and bounds.
import { PairIndex, withCapacity } from '@signaldb/hash';
import type { Metric } from '../rows/metric.ts';
import { noLabel } from '../series-index/group-index.ts';
import { hashLabel } from '../series-index/hashes.ts';
import { mayHaveSiblings, StreamDescription, type StreamSource } from './stream-source.ts';

/** The streams whose hash, divided by `count`, has this remainder. */
export interface Share {
  readonly remainder: number;
  readonly count: number;
  /** The same for all shares of a selector. */
  readonly siblings: SiblingShares;
}

const splitFactor = 2;
/** Each share reads all indexes again. */
export const sharesMax = splitFactor ** 6;

/** Divides a share, or all streams. */
export const splitShare = (
  { remainder, count, siblings }: Share = { remainder: 0, count: 1, siblings: new SiblingShares() },
): Share[] =>
  Array.from({ length: splitFactor }, (_, i) => ({
    remainder: remainder + i * count,
    count: splitFactor * count,
    siblings,
  }));

const description = new StreamDescription();
const boundHash = new Int32Array(2);
const nameHash = new Int32Array(2);
/** A noted series takes about 25 bytes, a sixteenth of what one in a plan may take. */
const notedPerPlanned = 12;

/**
 * Siblings have different labels, so they are divided by the hash that they have in common. That can separate two streams
 * of one series, such as those of replicas. To notice this, the share of each such series is noted.
 */
class SiblingShares {
  readonly #series = new PairIndex();
  #remainders = new Uint8Array(16);

  get size(): number {
    return this.#series.size;
  }

  /** Whether the described stream has the same remainder as the siblings that give its series. */
  agrees(metric: Metric, remainder: number): boolean {
    hashLabel('', metric.name.replace(/_(bucket|count|sum)$/, ''), nameHash, 0);
    const low = (description.hashes[0]! - boundHash[0]! + nameHash[0]!) | 0;
    const high = (description.hashes[1]! - boundHash[1]! + nameHash[1]!) | 0;
    const { size } = this.#series;
    const series = this.#series.numberOf(low, high);
    this.#remainders = withCapacity(this.#remainders, series + 1);
    if (series === size) this.#remainders[series] = remainder;
    return this.#remainders[series] === remainder;
  }
}

/** Undefined if the selector's streams can't be divided. */
export function isInShare(
  { remainder, count, siblings }: Share,
  seriesMax: number,
  source: StreamSource,
  stream: number,
  metric: Metric,
): boolean | undefined {
  source.hashOf(stream, 0);
  source.identify(stream, metric, description);
  const bound = source.boundOf(stream);
  const { names, labelNames, values } = source.texts;
  if (bound === noLabel) boundHash.fill(0);
  else hashLabel(names[labelNames[bound]!]!, values[bound]!, boundHash, 0);
  const isSibling = mayHaveSiblings(metric);
  const own = ((isSibling ? description.hashes[2]! : description.hashes[0]! - boundHash[0]!) >>> 0) % sharesMax;
  // Each share visits all streams, so the next one checks those that came before the first sibling.
  const isChecked = isSibling || siblings.size > 0;
  if (isChecked && (!siblings.agrees(metric, own) || siblings.size > notedPerPlanned * seriesMax)) return undefined;
  return own % count === remainder;
}
