import { type Compression, decodeIpcStream, encodeIpcStream } from '@signaldb/flight';
import { Event } from '@signaldb/proto/flowctl/arrow';
import { fingerprint } from '@signaldb/schema';
import type { Message } from './component.ts';

/** The wire form of a message. A batch becomes an Arrow IPC stream, which `arrow_metadata` describes. */
export function eventOf(message: Message, compression?: Compression): Event {
  const nowMs = Date.now();
  const timestamp = { seconds: BigInt(Math.floor(nowMs / 1000)), nanos: (nowMs % 1000) * 1e6 };
  if (!message.batch) {
    const { eventType, payload, metadata = {} } = message;
    return Event.fromPartial({ eventType, payload: Buffer.from(payload), metadata, timestamp });
  }
  const { eventType = 'arrow_data.ArrowBatch', batch } = message;
  const { schema } = batch;
  return Event.fromPartial({
    eventType,
    payload: Buffer.concat(encodeIpcStream({ schema, batches: [batch] }, { compression })),
    timestamp,
    arrowMetadata: {
      schemaFingerprint: fingerprint(schema),
      numRows: BigInt(batch.numRows),
      columnNames: schema.fields.map(({ name }) => name),
      compressionCodec: compression ?? 'none',
    },
  });
}

/** How an event's payload is encoded, if it is Arrow data: the event has `arrow_metadata` or a type in `arrow_data`. */
export function arrowFormatOf({ eventType, payload, arrowMetadata }: Event): 'ipc' | 'parquet' | undefined {
  if (!arrowMetadata && !eventType.startsWith('arrow_data.')) return undefined;
  return payload.toString('latin1', 0, 4) === 'PAR1' ? 'parquet' : 'ipc';
}

/** The messages in an event: one for each batch of an IPC stream, or else the event itself. @throws IpcError */
export function messagesOf(event: Event): Message[] {
  const { eventType, payload, metadata } = event;
  if (arrowFormatOf(event) !== 'ipc') return [{ eventType, payload, metadata }];
  // The copy aligns the buffers, which may begin at any byte of the request.
  return decodeIpcStream(new Uint8Array(payload)).batches.map((batch) => ({ eventType, batch }));
}
