import { Frame, Message as WireMessage } from '@signaldb/proto/raft/raft';
import type { Message } from '../core/messages.ts';
import { RaftError } from '../core/raft-error.ts';
import { messageFromWire } from '../wire/message-codec.ts';
import { decompressFrame } from './frame-compression.ts';
import type { OwnIdentity } from './raft-transport.ts';

/** Reads the frames of one stream, which must all come from the same member. */
export class FrameReader {
  readonly #own: OwnIdentity;
  readonly #messageBytesMax: number;
  #from: string | undefined;
  #parts: Buffer[] = [];
  #partBytes = 0;

  /** @param messageBytesMax the greatest size of a message that is sent in parts */
  constructor(own: OwnIdentity, messageBytesMax: number) {
    this.#own = own;
    this.#messageBytesMax = messageBytesMax;
  }

  /** The sender; undefined before the first frame. */
  get from(): string | undefined {
    return this.#from;
  }

  /** @throws RaftError INVALID if the frame is invalid or not for this member */
  read(bytes: Uint8Array): Message[] {
    const frame = decode(bytes);
    const { clusterId, from, to } = frame;
    if (clusterId !== this.#own.clusterId)
      throw new RaftError(
        'INVALID',
        `the sender belongs to cluster "${clusterId}", and this member to "${this.#own.clusterId}"`,
      );
    if (to !== this.#own.id)
      throw new RaftError(
        'INVALID',
        `the message is for "${to}", and this member is "${this.#own.id}". If this doesn't end soon, the sender has a directory from before a restore: delete it, so that the sender joins again`,
      );
    if (from === '' || (this.#from !== undefined && this.#from !== from))
      throw new RaftError('INVALID', `a message of "${from}" came on the stream of "${this.#from ?? ''}"`);
    this.#from = from;
    const messages = frame.part.length > 0 ? this.#join(frame) : frame.messages;
    return messages.map((message) => ({ from, to, ...messageFromWire(message) }));
  }

  #join({ part, isLastPart }: Frame): WireMessage[] {
    this.#partBytes += part.length;
    if (this.#partBytes > this.#messageBytesMax)
      throw new RaftError('INVALID', `a message has more than ${this.#messageBytesMax} bytes`);
    this.#parts.push(part);
    if (!isLastPart) return [];
    const bytes = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#partBytes = 0;
    return [decodeMessage(bytes)];
  }
}

function decode(bytes: Uint8Array): Frame {
  try {
    const frame = Frame.decode(bytes);
    return frame.compressed ? Frame.decode(decompressFrame(frame.compressed)) : frame;
  } catch (error) {
    throw new RaftError('INVALID', `the frame can't be decoded: ${(error as Error).message}`);
  }
}

function decodeMessage(bytes: Uint8Array): WireMessage {
  try {
    return WireMessage.decode(bytes);
  } catch (error) {
    throw new RaftError('INVALID', `the message can't be decoded: ${(error as Error).message}`);
  }
}
