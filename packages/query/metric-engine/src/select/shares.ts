// Divides the streams of a selector by their hashes, so that a plan holds only some of them. Streams that give the same
// series must be in the same share, so the hash leaves out replica labels and bounds.
import type { Metric } from '../rows/metric.ts';
import { noLabel } from '../series-index/group-index.ts';
import { hashLabel } from '../series-index/hashes.ts';
import { mayHaveSiblings, StreamDescription, type StreamSource } from './stream-source.ts';

/** The streams whose hash, divided by `count`, has this remainder. */
export interface Share {
  readonly remainder: number;
  readonly count: number;
}

const splitFactor = 4;
/** Each share reads all indexes again. */
export const sharesMax = splitFactor ** 3;

/** Divides a share, or all streams. */
export const splitShare = ({ remainder, count }: Share = { remainder: 0, count: 1 }): Share[] =>
  Array.from({ length: splitFactor }, (_, i) => ({ remainder: remainder + i * count, count: splitFactor * count }));

const description = new StreamDescription();
const boundHash = new Int32Array(2);

/** Undefined for a stream that may have siblings, whose labels differ. */
export function isInShare(
  { remainder, count }: Share,
  source: StreamSource,
  stream: number,
  metric: Metric,
): boolean | undefined {
  if (mayHaveSiblings(metric)) return undefined;
  source.hashOf(stream, 0);
  source.identify(stream, metric, description);
  const bound = source.boundOf(stream);
  const { names, labelNames, values } = source.texts;
  if (bound === noLabel) boundHash[0] = 0;
  else hashLabel(names[labelNames[bound]!]!, values[bound]!, boundHash, 0);
  return ((description.hashes[0]! - boundHash[0]!) >>> 0) % count === remainder;
}
