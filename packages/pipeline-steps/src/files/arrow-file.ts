import { open } from 'node:fs/promises';
import { FlightDataDecoder } from '@signaldb/flight';
import { PermanentError } from '@signaldb/pipeline';
import { FlightData } from '@signaldb/proto/arrow/flight/protocol/flight';
import { Message, type RecordBatch } from 'apache-arrow';

const continuation = -1;
const messageBytesMax = 256 << 20;

/**
 * Reads an Arrow IPC file or stream, one batch at a time. A file is a stream between a header and a footer.
 * https://arrow.apache.org/docs/format/Columnar.html#ipc-file-format
 */
export async function* readArrowFile(path: string): AsyncGenerator<RecordBatch> {
  await using file = await open(path);
  let end = (await file.stat()).size;
  let position = 0;
  const readAt = async (start: number, length: number): Promise<Buffer> => {
    if (start < 0 || length < 0 || start + length > end)
      throw new PermanentError('it is incomplete, or has no Arrow data');
    if (length > messageBytesMax) throw new PermanentError('a batch has more than 256 MiB; write smaller batches');
    return (await file.read(Buffer.alloc(length), 0, length, start)).buffer;
  };
  const take = (length: number): Promise<Buffer> => {
    position += length;
    return readAt(position - length, length);
  };

  if ((await readAt(0, 6)).toString('latin1') === 'ARROW1') {
    const trailer = await readAt(end - 10, 10);
    if (trailer.toString('latin1', 4) !== 'ARROW1') throw new PermanentError('it is incomplete');
    end -= 10 + trailer.readInt32LE();
    // Writers pad the header to 8 or to 64 bytes.
    for (position = 8; (await readAt(position, 4)).readInt32LE() === 0; ) position += 8;
  }
  const decoder = new FlightDataDecoder();
  while (position < end) {
    const first = (await take(4)).readInt32LE();
    const length = first === continuation ? (await take(4)).readInt32LE() : first;
    if (length === 0) return;
    const dataHeader = await take(length);
    const dataBody = await take(Message.decode(dataHeader).bodyLength);
    const batch = decoder.decode(FlightData.encode(FlightData.fromPartial({ dataHeader, dataBody })).finish())?.batch;
    if (batch) yield batch;
  }
}
