import koffi from 'koffi';
import type { Pointer } from './library.ts';

const readWord = koffi.decode.uint64 as (at: Pointer) => number | bigint;

/**
 * Reads the 64-bit word at an address: a length or a pointer. Addresses and lengths in user space fit a JavaScript
 * number.
 */
export function wordAt(address: number): number {
  return Number(readWord(BigInt(address)));
}

/** Reads the text at an address, up to its NUL. Returns '' for a null pointer. */
export function textAt(address: number): string {
  return address === 0 ? '' : koffi.decode.string(BigInt(address));
}

/** UTF-8 with a terminating NUL, for parameters of type `const char *`. */
export function cString(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

/** Memory for one pointer that a C function writes. */
export function cell(value: Pointer = 0n): Buffer {
  const buffer = Buffer.allocUnsafeSlow(8);
  buffer.writeBigUInt64LE(value);
  return buffer;
}

/** Pointers as a C array outside V8's heap. It has at least one element, because C needs a valid address. */
export function pointerList(pointers: readonly (Pointer | number)[]): Buffer {
  const list = Buffer.allocUnsafeSlow(8 * Math.max(1, pointers.length)).fill(0);
  for (const [i, pointer] of pointers.entries()) list.writeBigUInt64LE(BigInt(pointer), 8 * i);
  return list;
}

/** The pointer that a C function wrote into a cell. */
export function pointerIn(buffer: Buffer): Pointer {
  return buffer.readBigUInt64LE();
}

/**
 * The address of a buffer's bytes. The caller must keep the buffer alive. Typed arrays outside V8's heap don't move.
 */
export function addressOf(bytes: ArrayBufferView): number {
  return Number(koffi.address(bytes));
}

type Copy = (to: number, from: number, bytes: number) => void;

function findCopy(): Copy {
  for (const name of process.platform === 'win32' ? ['ucrtbase.dll', 'msvcrt.dll'] : [null]) {
    try {
      return koffi.load(name).func('memcpy', 'void', ['uintptr_t', 'uintptr_t', 'size_t']) as Copy;
    } catch {
      // Tries the next name.
    }
  }
  return (to, from, bytes) => {
    new Uint8Array(koffi.view(BigInt(to), bytes)).set(new Uint8Array(koffi.view(BigInt(from), bytes)));
  };
}

let copy: Copy | undefined;

/** Copies bytes between two addresses, like C's `memcpy`. Both ranges must be valid. */
export function copyBytes(to: number, from: number, bytes: number): void {
  if (bytes === 0) return;
  copy ??= findCopy();
  copy(to, from, bytes);
}
