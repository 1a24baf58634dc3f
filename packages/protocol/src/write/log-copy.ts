// The stream (DoExchange) by which an acceptor keeps a copy of its write-ahead log (WAL) on another acceptor's disk.
import { GrpcError, Status } from '@signaldb/grpc';
import { z } from 'zod';
import { defineAction } from '../action.ts';
import { copyPieceBytesMax } from '../limits.ts';
import { answerMessage, fields, type Message, requestMessage } from '../message.ts';
import { count, text } from '../values.ts';

/** A header of the call, which tells the stream from a client's write. */
export const logCopyHeader = 'x-signaldb-log-copy';

/** The first message: whose copy it is. */
export const logCopyOpening = requestMessage(
  'opening of a log copy',
  fields({
    /** Also the name of the copy's folder. */
    logId: z.uuid(),
    acceptorId: text,
    /** The epoch of the copies. A holder that has offered its copy for recovery takes only later ones. */
    copiesEpoch: count,
    /** No record up to this LSN is needed any more. A holder without space needs to know it before it takes more. */
    trimmedLsn: count.optional(),
  }),
);

/** A place in the WAL's files: an offset in the segment that begins with an LSN. */
const place = fields({ segmentLsn: count, offset: count });

/** The first answer: where the copy ends. */
export const logCopyOpened = answerMessage(
  'answer to the opening of a log copy',
  fields({
    /** Absent if there is nothing yet. */
    position: place.optional(),
    syncedLsn: count,
  }),
);

/** The further answers: everything up to a place, and so every record up to an LSN, is on the holder's disk. */
export const logCopyAck = answerMessage('acknowledgement of a log copy', fields({ syncedLsn: count, position: place }));

/** Bytes of the WAL's files, compressed with zstd. */
export interface LogCopyPiece {
  /** The first LSN of the segment, which names its file. */
  readonly segmentLsn: number;
  /** Where in the file the bytes belong. */
  readonly offset: number;
  /** How many they are before the compression. */
  readonly length: number;
  /** All records up to this LSN are complete with these bytes. */
  readonly throughLsn: number;
  /** No record up to this LSN is needed any more. */
  readonly trimmedLsn: number;
  /** Empty in a message that only tells what can be trimmed. */
  readonly packed: Uint8Array;
}

const names = ['segmentLsn', 'offset', 'length', 'throughLsn', 'trimmedLsn'] as const;
const numbersBytes = 8 * names.length;

/** A {@link LogCopyPiece}: unsigned 64-bit integers (little-endian) in the order of its fields, and the compressed bytes. */
export const logCopyPiece: Message<LogCopyPiece> = {
  encode(piece) {
    const message = Buffer.allocUnsafe(numbersBytes + piece.packed.length);
    for (const [i, name] of names.entries()) message.writeBigUInt64LE(BigInt(piece[name]), 8 * i);
    message.set(piece.packed, numbersBytes);
    return message;
  },
  parse(message) {
    if (message.length < numbersBytes)
      throw invalid(`it has ${message.length} bytes, at least ${numbersBytes} are needed`);
    const view = Buffer.from(message.buffer, message.byteOffset, message.length);
    const number = (name: (typeof names)[number]): number => {
      const value = Number(view.readBigUInt64LE(8 * names.indexOf(name)));
      if (!Number.isSafeInteger(value)) throw invalid(`${name} is larger than any number that is used`);
      return value;
    };
    const length = number('length');
    if (length > copyPieceBytesMax) throw invalid(`length is ${length}, at most ${copyPieceBytesMax} is allowed`);
    return {
      segmentLsn: number('segmentLsn'),
      offset: number('offset'),
      length,
      throughLsn: number('throughLsn'),
      trimmedLsn: number('trimmedLsn'),
      packed: view.subarray(numbersBytes),
    };
  },
};

/** Asks an acceptor for what a damaged WAL lacks. It answers with pieces of its copy, or with none if it has no copy. */
export const fetchLogCopy = defineAction({
  type: 'fetch_log_copy',
  description: 'returns what a damaged write-ahead log lacks from a copy of it: {"log_id", "after_lsn", "intact"}',
  request: fields({
    logId: z.uuid(),
    /** Records up to this LSN aren't needed. */
    afterLsn: count,
    /** The segments that the caller has, each with an offset before which everything is readable. */
    intact: z.array(place),
  }),
  result: logCopyPiece,
});

function invalid(reason: string): GrpcError {
  return new GrpcError(Status.INVALID_ARGUMENT, `invalid piece of a log copy: ${reason}`);
}
