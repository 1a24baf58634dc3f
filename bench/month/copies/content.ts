// The bytes of an object, which may be pieced together when they are read.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { ByteReader } from '@signaldb/parquet';
import { keptFile } from '../hour/kept.ts';

export function readRange(path: string, start: number, end: number): Buffer {
  const bytes = Buffer.allocUnsafeSlow(end - start);
  const file = openSync(path, 'r');
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start));
  } finally {
    closeSync(file);
  }
}

/** A file, or a range of it. */
export const fileContent = (path: string, from = 0, to = statSync(path).size): ByteReader => ({
  size: to - from,
  read: async (start, end) => readRange(path, from + start, Math.min(to, from + end)),
});

/** Bytes of a known size, which are made at their first read and kept at `path`. */
export const madeContent = (path: string, size: number, make: () => Promise<Uint8Array>): ByteReader => ({
  size,
  read: async (start, end) => readRange(await keptFile(path, make), start, end),
});

export const joinContents = (pieces: readonly ByteReader[]): ByteReader => ({
  size: pieces.reduce((sum, { size }) => sum + size, 0),
  async read(start, end) {
    const parts: Uint8Array[] = [];
    let at = 0;
    for (const piece of pieces) {
      if (at >= end) break;
      if (at + piece.size > start)
        parts.push(await piece.read(Math.max(0, start - at), Math.min(piece.size, end - at)));
      at += piece.size;
    }
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  },
});
