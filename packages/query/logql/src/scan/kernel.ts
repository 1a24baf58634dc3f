// Loads the WebAssembly module that is compiled from ../../assembly. All queries of a thread share it, so its memory is
// valid only until the next `await`.
import { kernelModule } from './gen/kernel-module.ts';

// The part of WebAssembly's interface that this file needs. Node's types leave it to those of the browser.
declare const WebAssembly: {
  validate(bytes: Uint8Array): boolean;
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { readonly exports: Record<string, { value?: number; buffer: ArrayBuffer }> };
};

/** The sizes, addresses and roles of assembly/memory.ts and assembly/signature.ts. */
type Constant =
  | `${'lines' | 'textBytes' | 'fields' | 'measures' | 'needleBytes'}Max`
  | `${'text' | 'lines' | 'fields' | 'lastBytes' | 'needles' | 'codes' | 'entries' | 'measures'}At`
  | 'unused'
  | 'parent'
  | 'plain';

export interface Kernel extends Readonly<Record<Constant, number>> {
  /** Two views of its memory. */
  readonly bytes: Buffer;
  readonly words: Int32Array;
  findNeedle(from: number, end: number, needle: number, length: number): number;
  hashOfKey(before: number, from: number, to: number): number;
  signLines(parser: number, fields: number, lines: number): number;
}

let loaded: { readonly kernel: Kernel | undefined } | undefined;

/** Undefined if the processor lacks the SIMD instructions. */
export function loadKernel(): Kernel | undefined {
  loaded ??= { kernel: WebAssembly.validate(kernelModule) ? instantiate() : undefined };
  return loaded.kernel;
}

function instantiate(): Kernel {
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(kernelModule));
  const { buffer } = exports.memory!;
  const members = Object.entries(exports).map(([name, member]) => [name, member.value ?? member]);
  return { ...Object.fromEntries(members), bytes: Buffer.from(buffer), words: new Int32Array(buffer) };
}

const caseBit = 0x20;

/** A needle as the kernel takes it: its bytes, and then the bits that don't count. Case is ignored in ASCII letters. */
export function encodeNeedle({ needleBytesMax }: Kernel, needle: Uint8Array, ignoreCase = false): Uint8Array {
  const encoded = new Uint8Array(2 * needleBytesMax);
  for (const [i, byte] of needle.entries()) {
    const ignored = ignoreCase && /[a-z]/i.test(String.fromCharCode(byte)) ? caseBit : 0;
    encoded[i] = byte | ignored;
    encoded[needleBytesMax + i] = ignored;
  }
  return encoded;
}
