// Creating a zstd context takes longer (70 to 300 µs) than compressing or decompressing a small page, and Node's
// functions create one for each call. So the context inside one of Node's streams is reused, if the version of Node
// allows it. The output is the same.
import type { Zlib } from 'node:zlib';

/** The internals of a zlib stream in Node. They are undocumented, so the code must work without them. */
interface StreamInside {
  readonly _handle?: {
    writeSync?(
      flush: number,
      input: Uint8Array,
      inputAt: number,
      inputLength: number,
      output: Uint8Array,
      outputAt: number,
      outputLength: number,
    ): void;
  };
  /** The free space in the output and the remaining input after a write. */
  readonly _writeState?: Uint32Array;
}

/** Compresses or decompresses complete frames with one context. */
export class ZstdContext {
  readonly #handle: Required<NonNullable<StreamInside['_handle']>>;
  readonly #left: Uint32Array;

  private constructor(handle: Required<NonNullable<StreamInside['_handle']>>, left: Uint32Array) {
    this.#handle = handle;
    this.#left = left;
  }

  /** Takes over an unused stream. Returns undefined if this version of Node doesn't support it. */
  static of(stream: Zlib & NodeJS.EventEmitter): ZstdContext | undefined {
    stream.on('error', () => {}); // `write` detects errors itself.
    const { _handle: handle, _writeState: left } = stream as unknown as StreamInside;
    return typeof handle?.writeSync === 'function' && left instanceof Uint32Array
      ? new ZstdContext(handle as Required<typeof handle>, left)
      : undefined;
  }

  /**
   * Writes `input` to the first `room` bytes of `output`. Returns how much of that room is unused, or undefined if the
   * input is damaged or wasn't processed completely. The context can't be used again in that case, nor if no room is
   * left.
   */
  write(flush: number, input: Uint8Array, output: Uint8Array, room: number): number | undefined {
    const left = this.#left;
    left[0] = 0;
    left[1] = 1;
    this.#handle.writeSync(flush, input, 0, input.length, output, 0, room);
    return left[1] === 0 ? left[0] : undefined;
  }
}
