// Node's functions create a stream and a zlib context for each call, which costs more than decompressing a few
// kilobytes. So small messages share the context inside one stream, if the version of Node allows it.
import zlib from 'node:zlib';

/** The internals of a zlib stream in Node. They are undocumented, so the code must work without them. */
interface StreamInside {
  readonly _handle?: {
    writeSync?(flush: number, from: Buffer, at: number, length: number, to: Buffer, toAt: number, room: number): void;
  };
  /** The free space in the output and the remaining input after a write that has succeeded. */
  readonly _writeState?: Uint32Array;
}

/** The event loop waits, usually for less than a millisecond. */
const compressedBytesMax = 32 << 10;
const plainBytesMax = 256 << 10;
/** The header and the trailer of gzip. */
const gzipBytesMin = 18;

let stream: (zlib.Gunzip & Partial<zlib.ZlibReset> & StreamInside) | undefined;

/**
 * Decompresses a gzip message into the size that its trailer states. Returns undefined if it is large, damaged or has
 * several members, and leaves the result or the error to Node's functions.
 */
export function gunzipSmall(body: Buffer, bytesMax: number): Buffer | undefined {
  if (body.length < gzipBytesMin || body.length > compressedBytesMax) return undefined;
  const size = body.readUInt32LE(body.length - 4);
  if (size > Math.min(bytesMax, plainBytesMax)) return undefined;
  // An error destroys the stream.
  if (!stream || stream.destroyed) stream = zlib.createGunzip().on('error', () => {});
  const { _handle: handle, _writeState: left } = stream;
  if (!handle?.writeSync || !left || !stream.reset) return undefined;
  // While there is room left, zlib succeeds only at the end of the message, after it has compared the checksum.
  const output = Buffer.allocUnsafe(size + 1);
  left.fill(0);
  stream.reset();
  handle.writeSync(zlib.constants.Z_FINISH, body, 0, body.length, output, 0, output.length);
  return left[0] === 1 && left[1] === 0 ? output.subarray(0, size) : undefined;
}
