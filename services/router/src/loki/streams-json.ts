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

/** The array of streams, sorted by their labels. The lines of a stream keep their order. */
export function streamsJson(entries: readonly LogEntryRow[], hasCategories: boolean): string {
  const streams = Map.groupBy(entries, ({ stream, metadata, parsed }) =>
    pairsJson(hasCategories ? stream : [...stream, ...metadata, ...parsed].sort(([a], [b]) => (a < b ? -1 : 1))),
  );
  const entryJson = (entry: LogEntryRow) =>
    `["${entry.timeNs}",${JSON.stringify(entry.line)}${hasCategories ? `,${categoriesJson(entry)}` : ''}]`;
  const streamJson = (labels: string) =>
    `{"stream":${labels},"values":[${streams.get(labels)!.map(entryJson).join(',')}]}`;
  return `[${[...streams.keys()].sort().map(streamJson).join(',')}]`;
}
