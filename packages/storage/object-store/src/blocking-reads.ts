// A query reads thousands of small parts of files that are mostly in the page cache. Such a read takes microseconds, and
// several times as much CPU time by way of the thread pool. So it blocks, for as long as the disk proves to be fast.
import { closeSync, openSync, readSync } from 'node:fs';

/** Copying more is worth another thread. */
const lengthMax = 256 << 10;
/** Reads block for about this long in one turn of the event loop, including the work between them. */
const turnMsMax = 25;
/** After a read that took longer than `slowMs`, none blocks for `pauseFactor` times as long. */
const [slowMs, pauseFactor] = [1, 5];

export class BlockingReads {
  readonly #nowMs: () => number;
  #turnBeganMs: number | undefined;
  #pausedUntilMs = 0;

  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Exactly these bytes of a file. Undefined if the caller has to read them, which also reports any error. */
  read(path: string, offset: number, length: number): Uint8Array | undefined {
    const beganMs = this.#nowMs();
    if (!(offset >= 0 && length > 0 && length <= lengthMax) || beganMs < this.#pausedUntilMs) return undefined;
    if (this.#turnBeganMs === undefined) {
      this.#turnBeganMs = beganMs;
      setImmediate(() => {
        this.#turnBeganMs = undefined;
      });
    } else if (beganMs - this.#turnBeganMs > turnMsMax) return undefined;
    const bytes = readExactly(path, offset, length);
    const tookMs = this.#nowMs() - beganMs;
    if (tookMs > slowMs) this.#pausedUntilMs = beganMs + pauseFactor * tookMs;
    return bytes;
  }
}

function readExactly(path: string, offset: number, length: number): Uint8Array | undefined {
  try {
    const file = openSync(path, 'r');
    try {
      const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length);
      return readSync(file, bytes, 0, length, offset) === length ? bytes : undefined;
    } finally {
      closeSync(file);
    }
  } catch {
    return undefined;
  }
}
