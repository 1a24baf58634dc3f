import type { ServerHttp2Stream } from 'node:http2';
import type { BytePacer } from '../connections/young-garbage.ts';
import type { GrpcLimits } from '../limits.ts';
import { GrpcError } from '../wire/grpc-error.ts';
import { MessageDecoder, ofThisCall } from '../wire/message-decoder.ts';
import { Status } from '../wire/status.ts';
import type { HeldRequest } from './request-memory.ts';
import type { AnyMethod } from './service-definition.ts';

/** A received message that waits for its handler. */
export interface WaitingRequest {
  readonly body: Buffer;
  readonly compressed: boolean;
}

type RequestFraming = Pick<AnyMethod, 'requestPadding' | 'requestBytesMax'>;

// The memory of a waiting message in addition to its bytes, so that a flood of empty messages counts too.
const overheadBytes = 128;

/**
 * The request messages of one call. Splits the bytes into messages, queues them, slows the client if too many are
 * waiting, and counts their memory. Nothing is read before `receive` is called.
 */
export class Requests {
  readonly #stream: ServerHttp2Stream;
  #decoder: MessageDecoder | undefined;
  readonly #held: HeldRequest;
  readonly #pacer: BytePacer | undefined;
  readonly #bufferBytes: number;
  readonly #onFailure: (error: unknown) => void;
  #waiting: WaitingRequest[] = [];
  #waitingFrom = 0;
  #waitingBytes = 0;
  #discarding = false;
  #failure: GrpcError | undefined;
  #wake: (() => void) | undefined;
  /** Whether the client has sent everything. */
  ended = false;
  messages = 0;
  bytes = 0;

  /**
   * @param bufferBytes how much may wait before the client is slowed
   * @param requestPadding see MethodDefinition
   * @param requestBytesMax see MethodDefinition
   */
  constructor(
    stream: ServerHttp2Stream,
    { receiveMessageBytesMax, names }: GrpcLimits,
    held: HeldRequest,
    pacer: BytePacer | undefined,
    bufferBytes: number,
    onFailure: (error: unknown) => void,
    { requestPadding, requestBytesMax = receiveMessageBytesMax }: RequestFraming,
  ) {
    this.#stream = stream;
    this.#held = held;
    this.#pacer = pacer;
    this.#bufferBytes = bufferBytes;
    this.#onFailure = onFailure;
    this.#decoder = new MessageDecoder(
      Math.min(requestBytesMax, receiveMessageBytesMax),
      (body, compressed) => this.#add(body, compressed),
      requestPadding,
      requestBytesMax < receiveMessageBytesMax ? ofThisCall : names.receiveMessageBytesMax,
    );
  }

  /** Starts to read. */
  receive(): void {
    if (this.#discarding) return;
    this.#stream.on('data', (chunk: Buffer) => this.#onData(chunk));
  }

  /** The size of the message that is currently arriving. */
  get announcedBytes(): number {
    return this.#decoder?.announcedBytes ?? 0;
  }

  /** Whether a message has begun but isn't complete. */
  get isWithinMessage(): boolean {
    return !this.ended && !this.#stream.isPaused() && this.#decoder !== undefined && this.#decoder.partialBytes > 0;
  }

  #onData(chunk: Buffer): void {
    if (this.#discarding) return;
    this.bytes += chunk.length;
    try {
      this.hold(chunk.length);
      this.#decoder?.push(chunk);
      this.#pacer?.count(chunk.length);
    } catch (error) {
      this.#onFailure(error);
    }
  }

  #add(body: Buffer, compressed: boolean): void {
    if (this.#discarding) return;
    this.messages++;
    this.#waiting.push({ body, compressed });
    this.#waitingBytes += body.length + overheadBytes;
    this.hold(overheadBytes);
    if (this.#waitingBytes > this.#bufferBytes) this.#stream.pause();
    this.#wakeReader();
  }

  /** Called when the client has sent everything. The call fails if a message is incomplete. */
  end(): void {
    this.ended = true;
    if (this.#decoder && this.#decoder.partialBytes > 0) {
      this.#onFailure(new GrpcError(Status.INTERNAL, 'The requests ended within a message'));
    }
    this.#wakeReader();
  }

  /** Counts bytes until the call ends. @throws GrpcError RESOURCE_EXHAUSTED if there isn't enough memory */
  hold(bytes: number): void {
    this.#held.take(bytes);
  }

  /** Takes the next waiting message. Its bytes count until `release`. */
  take(): WaitingRequest | undefined {
    const message = this.#waiting[this.#waitingFrom];
    if (!message) return undefined;
    if (++this.#waitingFrom === this.#waiting.length) {
      this.#waiting = [];
      this.#waitingFrom = 0;
    } else if (this.#waitingFrom === 1024) {
      this.#waiting.splice(0, 1024);
      this.#waitingFrom = 0;
    }
    this.#waitingBytes -= message.body.length + overheadBytes;
    if (this.#waitingBytes <= this.#bufferBytes >> 1 && this.#stream.isPaused()) this.#stream.resume();
    return message;
  }

  /** Stops counting the bytes of a message that was taken. */
  release(message: WaitingRequest): void {
    if (this.#discarding) return;
    this.#held.give(message.body.length + overheadBytes + 5);
  }

  /** Waits for the next message or the end. Throws if the call fails. */
  async next(): Promise<WaitingRequest | undefined> {
    for (;;) {
      if (this.#failure) throw this.#failure;
      const message = this.take();
      if (message) return message;
      if (this.ended || this.#discarding) return undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Discards waiting and future messages. A caller that waits in `next` gets the reason, if there is one. */
  discard(reason?: GrpcError): void {
    this.#failure ??= reason;
    if (!this.#discarding) {
      this.#discarding = true;
      this.#decoder = undefined;
      this.#waiting = [];
      this.#waitingFrom = 0;
      this.#waitingBytes = 0;
      this.#held.close();
      if (!this.#stream.readableFlowing) this.#stream.resume();
    }
    this.#wakeReader();
  }

  #wakeReader(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }
}
