import { ByteCursor, writeVarint } from '@signaldb/codecs';
import { RaftError } from '../core/raft-error.ts';

/** A command with what the server adds to it, so that it takes effect once although it may be in the log several times. */
export interface NumberedCommand {
  /** One run of one member. */
  readonly origin: string;
  readonly number: number;
  /** The origin doesn't repeat its commands up to this number any more. */
  readonly settled: number;
  readonly payload: Uint8Array;
}

/** The greatest size of a command, so that a client can send it in one message of gRPC, which has up to 64 MiB. */
export const commandBytesMax = 60 * 2 ** 20;

/** @throws RaftError TOO_LARGE */
export function checkSize(command: Uint8Array, bytesMax = commandBytesMax): void {
  if (command.length > bytesMax)
    throw new RaftError('TOO_LARGE', `the command has ${command.length} bytes, and the limit is ${bytesMax}`);
}

/** The tags of the fields of `signaldb.raft.Command`. */
const tags = { origin: 0x0a, number: 0x10, settled: 0x18, payload: 0x22 } as const;
/** The largest size of the tags and numbers. */
const overheadBytes = 40;

/** Encodes a `signaldb.raft.Command`. The generated encoder would copy the payload twice, and this runs for each command. */
export function encodeCommand({ origin, number, settled, payload }: NumberedCommand): Uint8Array {
  const originBytes = Buffer.byteLength(origin);
  const bytes = Buffer.allocUnsafe(overheadBytes + originBytes + payload.length);
  bytes[0] = tags.origin;
  let at = writeVarint(bytes, 1, originBytes);
  at += bytes.write(origin, at);
  bytes[at++] = tags.number;
  at = writeVarint(bytes, at, number);
  bytes[at++] = tags.settled;
  at = writeVarint(bytes, at, settled);
  bytes[at++] = tags.payload;
  at = writeVarint(bytes, at, payload.length);
  bytes.set(payload, at);
  return bytes.subarray(0, at + payload.length);
}

const damaged = (problem: string) => new RaftError('INVALID', `a command is damaged: ${problem}`);

/** Decodes a `signaldb.raft.Command`. Its payload is a view of `bytes`. @throws RaftError INVALID */
export function decodeCommand(bytes: Uint8Array): NumberedCommand {
  let [origin, number, settled, payload] = ['', 0, 0, bytes.subarray(0, 0)];
  const reader = new ByteCursor(bytes, damaged);
  while (reader.remaining > 0) {
    const tag = reader.byte();
    const value = reader.varint();
    if (!Number.isSafeInteger(value)) throw damaged('it has a number that is too large');
    if (tag === tags.number) number = value;
    else if (tag === tags.settled) settled = value;
    else if (tag === tags.payload) payload = reader.take(value);
    else if (tag === tags.origin)
      origin = Buffer.from(bytes.buffer, bytes.byteOffset + reader.skip(value), value).toString();
    else throw damaged(`it has a field with the unknown tag ${tag}`);
  }
  return { origin, number, settled, payload };
}

/** Checks an encoded command of another member. @throws RaftError INVALID, TOO_LARGE */
export function checkCommand(bytes: Uint8Array): void {
  checkSize(decodeCommand(bytes).payload);
}
