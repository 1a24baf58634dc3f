import { FlightDataDecoder, FlightDataEncoder } from '@signaldb/flight';
import type { RemoteWriteEncoding } from '@signaldb/otlp-rows';
import { keyOfWrite } from '@signaldb/protocol';
import { type SignalName, signalNames, signals } from '@signaldb/tables';
import type { LogRecord } from '@signaldb/wal';
import type { RecordBatch } from 'apache-arrow';

export type OtlpEncoding = 'protobuf' | 'json';

/** The kinds of records in the WAL. packages/ingest/wal/docs/wal-format.md lists their numbers. */
export type RecordContent =
  | { readonly type: 'otlp'; readonly signal: SignalName; readonly encoding: OtlpEncoding }
  | { readonly type: 'remote-write'; readonly signal: 'metrics'; readonly encoding: RemoteWriteEncoding }
  | { readonly type: 'arrow' };

/** Records of this kind hold Arrow batches. The kinds for OTLP requests are defined with their signals. */
export const arrowKind = 7;

/** The kinds that hold requests of Prometheus' remote write. */
export const remoteWriteKinds = { 'remote-write-1': 8, 'remote-write-2': 9 } as const;

const contents = new Map<number, RecordContent>([[arrowKind, { type: 'arrow' }]]);
for (const [encoding, kind] of Object.entries(remoteWriteKinds) as [RemoteWriteEncoding, number][])
  contents.set(kind, { type: 'remote-write', signal: 'metrics', encoding });
for (const signal of signalNames) {
  for (const [encoding, kind] of Object.entries(signals[signal].recordKinds) as [OtlpEncoding, number][]) {
    if (contents.has(kind)) throw new Error(`record kind ${kind} has two meanings`);
    contents.set(kind, { type: 'otlp', signal, encoding });
  }
}

/** All kinds that this version can read. */
export const recordKinds: readonly number[] = [...contents.keys()];
/** The kinds that hold requests of OTLP or remote write. */
export const otlpRecordKinds: readonly number[] = recordKinds.filter((kind) => kind !== arrowKind);

export function otlpKind(signal: SignalName, encoding: OtlpEncoding): number {
  return signals[signal].recordKinds[encoding];
}

/** `undefined` if this version doesn't know the kind. */
export function contentOf(kind: number): RecordContent | undefined {
  return contents.get(kind);
}

/** The fingerprint of a record that also has the aliases of its write. */
export const withAliases = (content: string | undefined, aliases: readonly string[] = []): string | undefined =>
  aliases.length > 0 ? [content ?? '', ...aliases].join(' ') : content;

/** Reverses `withAliases`. */
export function splitFingerprint(fingerprint = ''): { content: string | undefined; aliases: string[] } {
  const [content, ...aliases] = fingerprint.split(' ');
  return { content: content || undefined, aliases };
}

/**
 * Keys by which writers recognise the rows of a repeated write, even if they come from another acceptor's WAL. Empty
 * for writes without an idempotency key. Different rows under the same key get different keys, so that they aren't lost
 * as a repetition.
 */
export function repeatKeys({
  idempotencyKey: key,
  fingerprint,
}: Pick<LogRecord, 'idempotencyKey' | 'fingerprint'>): readonly string[] {
  if (key === undefined) return [];
  if (fingerprint === undefined) return [key];
  const { content, aliases } = splitFingerprint(fingerprint);
  if (aliases.length > 0) {
    const keys = [key, ...aliases.map((alias) => keyOfWrite(key.split('@', 1)[0]!, alias))];
    return content === undefined ? keys : keys.map((each) => `${each}/${content}`);
  }
  return [`${key}/${fingerprint}`];
}

/**
 * A table's name, and the UUID that distinguishes it from other tables with this name. Older records have only the
 * name.
 */
export interface RecordTable {
  readonly table: string;
  readonly tableUuid?: string | undefined;
}

/**
 * Encodes a batch for a user table as the payload of a record. The payload consists of FlightData messages, each
 * preceded by its length: first the schema (whose descriptor's path is the table's name and UUID), then dictionaries
 * and rows. The returned parts refer to the batch's memory.
 */
export function encodeArrowPayload({ table, tableUuid }: RecordTable, batch: RecordBatch): Uint8Array[] {
  const encoder = new FlightDataEncoder();
  const messages = [
    ...encoder.encode({
      descriptor: { path: tableUuid === undefined ? [table] : [table, tableUuid] },
      schema: batch.schema,
    }),
    ...encoder.encode({ batch }),
  ];
  return messages.flatMap((parts) => [lengthOf(parts), ...parts]);
}

function lengthOf(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32LE(parts.reduce((sum, part) => sum + part.length, 0));
  return bytes;
}

/** Decodes a payload to batches that refer to its memory. Throws if it is invalid. */
export function decodeArrowPayload(payload: Uint8Array): RecordTable & { batches: RecordBatch[] } {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  const decoder = new FlightDataDecoder();
  const batches: RecordBatch[] = [];
  let path: readonly string[] | undefined;
  for (let at = 0; at < bytes.length;) {
    const end = at + 4 + bytes.readUInt32LE(at);
    const message = decoder.decode(aligned(bytes.subarray(at + 4, end)));
    path ??= message?.descriptor?.path;
    if (message?.batch) batches.push(message.batch);
    at = end;
  }
  const [table, tableUuid] = path ?? [];
  if (table === undefined) throw new Error('an Arrow record names no table');
  return { table, tableUuid, batches };
}

/** Columns of 64-bit values can refer to this memory only if it is aligned. The copy is. */
function aligned(bytes: Buffer): Uint8Array {
  return new Uint8Array(bytes);
}
