import v8 from 'node:v8';
import vm from 'node:vm';

/**
 * Returns a function that collects V8's young garbage. A call usually takes half a millisecond.
 *
 * V8 collects garbage when the JavaScript heap grows. A server that receives much data allocates buffers outside of
 * that heap, and V8 then scans the whole heap for every 16 to 32 MB of them. The buffers of handled messages are young,
 * so a young collection frees them at a fraction of that cost. For messages of 250 KB, this doubled the data that a
 * server can receive per second of CPU time (see the README).
 *
 * V8 only offers this through its flag `--expose-gc`, which is set for the process. No global function is added.
 */
export function youngGarbageCollector(): () => void {
  collector ??= createCollector();
  return collector;
}

let collector: (() => void) | undefined;
/** Whether V8 has just collected the whole heap. It continues in other threads, and a young collection would wait for them. */
let isTooEarly = false;

// Only a collection of the whole heap notices that an object isn't used any more.
const wholeCollections = new FinalizationRegistry(() => {
  isTooEarly = true;
  noticeWholeCollection();
});

function noticeWholeCollection(): void {
  wholeCollections.register({}, undefined);
}

/** Getting it creates a context, which must not happen during `vm.measureMemory`. So each thread gets it once. */
let gc: ReturnType<typeof v8Collector> | undefined;

/** Returns V8's function that collects the garbage of the calling thread: all of it, or only the young generation. */
export function v8Collector(): (options?: { type: 'minor' }) => void {
  if (gc) return gc;
  v8.setFlagsFromString('--expose-gc');
  gc = vm.runInNewContext('gc');
  return gc!;
}

function createCollector(): () => void {
  const collect = v8Collector();
  noticeWholeCollection();
  return () => {
    if (isTooEarly) isTooEarly = false;
    else collect({ type: 'minor' });
  };
}

/**
 * How much a new connection counts towards the next collection. In a flood of them, V8 would collect rarely by itself, and
 * then stop the process for 50 ms or more, to copy everything that is still in use. But what survives two collections is
 * freed only with the whole heap, so there mustn't be too many either.
 */
export const connectionBytes = 16 << 10;

// V8 scans the whole heap after 16 MB (small heap) to 32 MB of new buffers. These include the buffers of the socket.
const collectEveryBytes = 4 << 20;

const pacers = new WeakMap<() => void, BytePacer>();

/**
 * Counts what the servers of this process receive, and calls a function after each 4 MiB. All servers with the same
 * function count together: if each of them counted for itself, their collections would often follow each other at once.
 */
export function pacerOf(collectGarbage: () => void): BytePacer {
  const pacer = pacers.get(collectGarbage) ?? new BytePacer(collectEveryBytes, collectGarbage);
  pacers.set(collectGarbage, pacer);
  return pacer;
}

/** Calls back each time a number of bytes has passed. */
export class BytePacer {
  readonly #everyBytes: number;
  readonly #onBytes: () => void;
  #bytes = 0;

  constructor(everyBytes: number, onBytes: () => void) {
    this.#everyBytes = everyBytes;
    this.#onBytes = onBytes;
  }

  count(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < this.#everyBytes) return;
    this.#bytes = 0;
    this.#onBytes();
  }
}
