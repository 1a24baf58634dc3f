// What the router does after a query. It makes the response in slices of the scheduler, as the client reads it, and
// counts the result in its memory until then.
import { Readable } from 'node:stream';
import { Task } from '@signaldb/runtime/scheduler';
import type { FastifyReply } from 'fastify';
import type { HeldResults, Holder } from './held-results.ts';

/** The parts of a body are all text, or all bytes. */
export type Parts = Iterable<string> | Iterable<Uint8Array>;
type Chunk = string | Buffer;

/** Joins parts to chunks. It returns the last one, which alone may be shorter than `lengthMin`. */
function* chunksOf(parts: Parts, lengthMin: number): Generator<Chunk, Chunk> {
  let [text, bytes, length] = ['', [] as Uint8Array[], 0];
  for (const part of parts) {
    if (typeof part === 'string') text += part;
    else bytes.push(part);
    length += part.length;
    if (length < lengthMin) continue;
    yield text || Buffer.concat(bytes);
    [text, bytes, length] = ['', [], 0];
  }
  return text || Buffer.concat(bytes);
}

function* allChunks(first: Chunk, rest: Generator<Chunk, Chunk>): Generator<Chunk> {
  yield first;
  yield yield* rest;
}

export class ResponseWork implements Holder {
  readonly tenant: string;
  readonly #reply: FastifyReply;
  #task: Task | undefined;
  #isHolding = false;
  #readySinceMs: number | undefined;

  constructor(reply: FastifyReply, tenant: string) {
    this.#reply = reply;
    this.tenant = tenant;
  }

  /** Like a query's, it becomes heavy when it has worked for long. */
  get task(): Task {
    this.#task ??= new Task(['queries', this.tenant, 'responses']);
    return this.#task;
  }

  /** Counts memory until the response has ended. @throws GrpcError RESOURCE_EXHAUSTED */
  hold(bytes: number): void {
    const { raw, server } = this.#reply;
    if (raw.destroyed) return;
    const results = server.getDecorator<HeldResults>('heldResults');
    if (!this.#isHolding) raw.once('close', () => results.release(this));
    this.#isHolding = true;
    results.hold(this, bytes);
  }

  stalledMs(): number {
    return this.#readySinceMs === undefined ? 0 : performance.now() - this.#readySinceMs;
  }

  end(): void {
    this.#reply.raw.destroy();
  }

  /** A body of one chunk is whole. A longer one is a stream. */
  body(parts: Parts, chunkLengthMin = 64 << 10): Chunk | Readable {
    const chunks = chunksOf(parts, chunkLengthMin);
    const first = chunks.next();
    return first.done ? first.value : this.stream(allChunks(first.value, chunks));
  }

  /** Makes each chunk in a slice of its own. If that fails, the connection breaks. */
  stream(chunks: Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>): Readable {
    return Readable.from(this.#paced(chunks), { highWaterMark: 2 });
  }

  async *#paced<T>(chunks: Iterable<T> | AsyncIterable<T>): AsyncGenerator<T> {
    for await (const chunk of chunks) {
      this.#readySinceMs = performance.now();
      yield chunk;
      this.#readySinceMs = undefined;
      await this.task.nextSlice();
    }
  }
}
