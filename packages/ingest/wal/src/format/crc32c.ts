import { crc32cModule } from './crc32c-wasm.ts';

// The part of WebAssembly's interface that this file needs. Node's types leave it to those of the browser.
declare const WebAssembly: {
  Memory: new (size: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  Module: new (bytes: Uint8Array<ArrayBuffer>) => object;
  Instance: new (module: object, imports: object) => { readonly exports: Record<string, unknown> };
};

/** Castagnoli's polynomial with reflected bits: RFC 3720, appendix B.4. */
const polynomial = 0x82f63b78;
const tableCount = 16;
const tableBytes = tableCount * 1024;
/** Small enough to be still in the second-level cache when it is read again. */
const pieceBytes = 64 * 1024;

const memory = new WebAssembly.Memory({ initial: 2, maximum: 2 });
const scratch = new Uint8Array(memory.buffer, tableBytes, pieceBytes);
const update = instantiate();

/**
 * The CRC-32C of `bytes`. `previous` is the checksum of the preceding bytes (0 if there are none), so
 * `crc32c(b, crc32c(a))` is the checksum of a and b together. About 2 GB/s with WebAssembly, sixteen bytes at a time.
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  let crc = ~previous;
  for (let from = 0; from < bytes.length; from += pieceBytes) {
    const piece = bytes.length <= pieceBytes ? bytes : bytes.subarray(from, from + pieceBytes);
    scratch.set(piece);
    crc = update(tableBytes, tableBytes + piece.length, crc);
  }
  return ~crc >>> 0;
}

/** `tables[k][b]` is the checksum's register after byte b and k zero bytes. */
function fillTables(tables: Uint32Array): void {
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    tables[byte] = crc;
  }
  for (let i = 256; i < tables.length; i++) {
    const before = tables[i - 256]!;
    tables[i] = (before >>> 8) ^ tables[before & 0xff]!;
  }
}

function instantiate(): (from: number, to: number, crc: number) => number {
  fillTables(new Uint32Array(memory.buffer, 0, tableCount * 256));
  const instance = new WebAssembly.Instance(new WebAssembly.Module(crc32cModule(tableCount)), { m: { m: memory } });
  return instance.exports.u as (from: number, to: number, crc: number) => number;
}
