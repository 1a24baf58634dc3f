// A head's answer consists of parts: lists, row groups and streams.
import type { Metric } from '../rows/metric.ts';
import type { HeadStreams } from '../select/head-request.ts';
import type { HeadAnswer, PointGroup } from '../select/point-groups.ts';
import { decodeGroup, type GroupHeader } from './group-parts.ts';
import { decodePart } from './part-bytes.ts';
import { encodeStreams, ReceivedStreams, type StreamsHeader } from './stream-parts.ts';
import { TableStreams } from './table-streams.ts';

/** Streams are encoded only when they leave the writer's thread. */
export type HeadPart = Uint8Array | TableStreams;

interface ListHeader {
  readonly metrics: readonly Metric[];
  readonly entries: readonly string[];
}

/** Yields what `readHead` yields, with all parts as bytes. */
export function* encodeHeadParts(parts: Iterable<HeadPart | undefined>): Generator<Uint8Array | undefined, void> {
  for (const part of parts) {
    if (part instanceof TableStreams) yield* encodeStreams(part);
    else yield part;
  }
}

/** Reads the parts that heads have yielded for one request. The bytes must not change. */
export function decodeHeadParts(parts: readonly HeadPart[]): HeadAnswer {
  const groups: PointGroup[] = [];
  const streams: HeadStreams[] = [];
  const lists: ListHeader[] = [];
  for (const part of parts) {
    if (part instanceof TableStreams) {
      streams.push(part);
      continue;
    }
    const { header, rest } = decodePart<ListHeader | GroupHeader | StreamsHeader>(part);
    if ('entries' in header) lists.push(header);
    else if ('streams' in header) streams.push(new ReceivedStreams(header, rest));
    else groups.push(decodeGroup(header, rest));
  }
  const metrics = lists.flatMap((list) => list.metrics);
  return { groups, streams, metrics, entries: lists.flatMap(({ entries }) => entries) };
}
