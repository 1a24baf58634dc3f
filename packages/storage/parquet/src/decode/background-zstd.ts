// Decompresses pages in Node's thread pool, so that a scan uses a second core without a query thread. Node's functions
// would create a context and new memory for each page, which takes as long as the decompression.
import { availableParallelism } from 'node:os';
import { isMainThread } from 'node:worker_threads';
import { createZstdDecompress, type ZstdDecompress } from 'node:zlib';

/** One is being read, and the others work. They leave two of the pool's threads to the disk most of the time. */
const countMax = 4;
/** Smaller pages take less time than the handover, and larger ones too much memory. */
const [bytesMin, bytesMax] = [32 << 10, 2 << 20];
const slackBytes = 8;
/** After a longer wait the machine or the event loop is busy. Pages then stay on this thread for many times as long. */
const [waitMsMax, backoffFactor] = [2, 20];

const idle: BackgroundZstd[] = [];
/** The pool has the priority of the main thread, which other threads must not borrow. */
let unmade = isMainThread && availableParallelism() > 1 ? countMax : 0;
let pausedUntilMs = 0;

/** A context with the memory of one page. */
export class BackgroundZstd {
  #stream: ZstdDecompress | undefined;
  #memory = Buffer.alloc(0);
  #job = Promise.withResolvers<void>();
  #isDone = true;
  #size = 0;
  #output: Buffer | undefined;

  /** Starts to decompress a frame of that size. Undefined if the caller should do so itself. Dispose of the result. */
  static start(frame: Uint8Array, size: number): BackgroundZstd | undefined {
    if (!(size >= bytesMin && size <= bytesMax) || performance.now() < pausedUntilMs) return undefined;
    if (idle.length === 0 && unmade > 0) {
      unmade--;
      idle.push(new BackgroundZstd());
    }
    const free = idle.pop();
    if (free) free.#start(frame, size);
    return free;
  }

  #start(frame: Uint8Array, size: number): void {
    if (this.#memory.length < size + slackBytes) this.#memory = Buffer.allocUnsafeSlow(Math.ceil(size * 1.25));
    [this.#job, this.#isDone, this.#size, this.#output] = [Promise.withResolvers(), false, size, undefined];
    this.#stream ??= this.#open();
    // These members are undocumented. If Node ignores them, the output comes in pieces and counts as a failure.
    Object.assign(this.#stream, { _outBuffer: this.#memory, _outOffset: 0, _chunkSize: size + 1 });
    const stream = this.#stream;
    const end = stream.bytesWritten + frame.length;
    stream.write(frame, (error) =>
      !error && this.#output && stream.bytesWritten === end ? this.#end() : stream.destroy(),
    );
  }

  #open(): ZstdDecompress {
    const stream = createZstdDecompress();
    stream.on('data', (output: Buffer) => {
      if (output.length === this.#size && !this.#output) this.#output = output;
      else stream.destroy();
    });
    stream.on('error', () => {});
    return stream.on('close', () => {
      this.#stream = undefined;
      if (!this.#isDone) [this.#output, this.#memory] = [undefined, Buffer.alloc(0)];
      this.#end();
    });
  }

  #end(): void {
    this.#isDone = true;
    this.#job.resolve();
  }

  /** The page, which is valid until the disposal. Undefined after any failure: the caller's own attempt names the cause. */
  async result(): Promise<Buffer | undefined> {
    if (this.#isDone) return this.#output;
    const beganMs = performance.now();
    await this.#job.promise;
    const nowMs = performance.now();
    if (nowMs - beganMs > waitMsMax) pausedUntilMs = nowMs + backoffFactor * (nowMs - beganMs);
    return this.#output;
  }

  [Symbol.dispose](): void {
    if (this.#isDone) idle.push(this);
    else void this.#job.promise.then(() => idle.push(this));
  }
}
