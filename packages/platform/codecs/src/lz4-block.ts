// LZ4's block format: sequences of literals, each followed by a match, which repeats earlier output.
// https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md
import type { Damaged } from './byte-cursor.ts';

/** A length of this value in a token is continued by further bytes, until one is below 255. */
const continued = 15;
const matchBytesMin = 4;

/** Decompresses a block to `output`, from `start` on. Matches may refer to what is before it. Returns the new end. */
export function decompressLz4Block(block: Uint8Array, output: Uint8Array, start: number, damaged: Damaged): number {
  const end = block.length;
  let from = 0;
  let to = start;
  while (from < end) {
    const token = block[from++]!;
    let literals = token >> 4;
    for (let more = literals === continued ? 255 : 0; more === 255; literals += more) more = block[from++] ?? 0;
    if (from + literals > end) throw damaged('it is incomplete');
    if (to + literals > output.length) throw damaged(`it has more than the ${output.length} bytes announced`);
    if (literals > 32) output.set(block.subarray(from, from + literals), to);
    else for (let i = 0; i < literals; i++) output[to + i] = block[from + i]!;
    from += literals;
    to += literals;
    if (from === end) return to; // The last sequence has no match.

    if (from + 2 > end) throw damaged('it is incomplete');
    const distance = block[from]! | (block[from + 1]! << 8);
    from += 2;
    if (distance === 0 || distance > to) throw damaged(`a match points ${distance} bytes back from byte ${to}`);
    let matched = token & 15;
    for (let more = matched === continued ? 255 : 0; more === 255; matched += more) more = block[from++] ?? 0;
    matched += matchBytesMin;
    if (to + matched > output.length) throw damaged(`it has more than the ${output.length} bytes announced`);
    if (matched > (distance < matched ? 1024 : 32)) repeat(output, to, distance, matched);
    else for (let i = 0; i < matched; i++) output[to + i] = output[to + i - distance]!;
    to += matched;
  }
  throw damaged('it ends in the middle of a sequence');
}

/** Copies `length` bytes from `distance` back. The copy may be part of its own source, so the pieces double in size. */
function repeat(output: Uint8Array, to: number, distance: number, length: number): void {
  const first = Math.min(distance, length);
  output.copyWithin(to, to - distance, to - distance + first);
  for (let done = first; done < length; done *= 2) output.copyWithin(to + done, to, to + Math.min(done, length - done));
}
