// Lines in Loki's JSON. Grafana reads it with a streaming parser, which depends on the order of the fields.
import type { LabelPairs, LogEntryRow } from '@signaldb/protocol';
import type { FastifyRequest } from 'fastify';

const categorizeFlag = 'categorize-labels';

/** Whether the client wants metadata and parsed labels with each line. Otherwise they are part of its stream. */
export const wantsCategories = ({ headers }: Pick<FastifyRequest, 'headers'>): boolean =>
  // A page can't set the headers of a WebSocket, so a tail also takes the flag as a subprotocol.
  String(headers['x-loki-response-encoding-flags'] ?? headers['sec-websocket-protocol'] ?? '').includes(categorizeFlag);

/** A member of a JSON object, with its comma. It has to come before the lines. */
export const flagsJson = (hasCategories: boolean): string =>
  hasCategories ? `"encodingFlags":["${categorizeFlag}"],` : '';

export const pairsJson = (pairs: LabelPairs): string =>
  `{${pairs.map(([name, value]) => `${JSON.stringify(name)}:${JSON.stringify(value)}`).join(',')}}`;

function categoriesJson({ metadata, parsed }: LogEntryRow): string {
  const members = [
    ...(metadata.length > 0 ? [`"structuredMetadata":${pairsJson(metadata)}`] : []),
    ...(parsed.length > 0 ? [`"parsed":${pairsJson(parsed)}`] : []),
  ];
  return `{${members.join(',')}}`;
}

/** The order of labels as quoted text, in which Loki lists streams. */
function comparePairs(a: LabelPairs, b: LabelPairs): number {
  if (a === b) return 0;
  for (let i = 0; i < a.length && i < b.length; i++)
    for (let part = 0; part < 2; part++) {
      const [left, right] = [a[i]![part]!, b[i]![part]!];
      if (left === right) continue;
      // The closing quote follows the shorter one.
      if (left.length < right.length && right.startsWith(left)) return right[left.length]! < '"' ? 1 : -1;
      if (right.length < left.length && left.startsWith(right)) return left[right.length]! < '"' ? -1 : 1;
      return left < right ? -1 : 1;
    }
  return b.length - a.length;
}

/**
 * The array of streams in parts, sorted by their labels. The lines of a stream keep their order. Streams are found by
 * sorting, so no labels become text before they are sent.
 */
export function* streamsParts(entries: readonly LogEntryRow[], hasCategories: boolean): Generator<string> {
  const labelsOf = ({ stream, metadata, parsed }: LogEntryRow): LabelPairs =>
    hasCategories ? stream : [...stream, ...metadata, ...parsed].sort(([a], [b]) => (a < b ? -1 : 1));
  const lines = entries.map((entry) => ({ entry, labels: labelsOf(entry) }));
  lines.sort((a, b) => comparePairs(a.labels, b.labels));
  yield '[';
  for (const [i, { entry, labels }] of lines.entries()) {
    const isFirst = i === 0 || comparePairs(lines[i - 1]!.labels, labels) !== 0;
    yield isFirst ? `${i === 0 ? '' : ']},'}{"stream":${pairsJson(labels)},"values":[` : ',';
    yield `["${entry.timeNs}",${JSON.stringify(entry.line)}${hasCategories ? `,${categoriesJson(entry)}` : ''}]`;
  }
  yield lines.length > 0 ? ']}]' : ']';
}

/** The same as one string. */
export const streamsJson = (entries: readonly LogEntryRow[], hasCategories: boolean): string =>
  [...streamsParts(entries, hasCategories)].join('');
