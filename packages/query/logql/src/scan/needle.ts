// Searches for a string in the bytes of many lines.
import { finderOf } from '../values/find-text.ts';
import { encodeNeedle, type Kernel, loadKernel } from './kernel.ts';

/** Returns the position of the next match in some bytes, or -1. */
type Search = (from: number) => number;

export interface Needle {
  /** The least length of a match. */
  readonly length: number;
  /** Prepares a search in some bytes. It is valid until the next search is prepared, or the next `await`. */
  readonly within: (bytes: Buffer) => Search;
}

/** The Kelvin sign and the long s are the only other characters that equal an ASCII letter when case is ignored. */
const otherForms: Readonly<Record<string, string>> = { k: '(?:k|\\xe2\\x84\\xaa)', s: '(?:s|\\xc5\\xbf)' };
const ignoringLengthMax = 32;

/** If case is ignored, the needle is the longest part of the string that is ASCII. Undefined if there is none. */
export function needleOf(text: string, ignoreCase: boolean): Needle | undefined {
  const kernel = loadKernel();
  if (!ignoreCase) {
    const wanted = Buffer.from(text);
    const { length } = wanted;
    if (kernel && length > 0 && length <= kernel.needleBytesMax) return { length, within: simd(kernel, wanted, false) };
    const find = finderOf<Buffer>(wanted);
    return { length, within: (bytes) => (from) => find(bytes, from) };
  }
  const part = text
    .split(/[^ -~]+/)
    .reduce((a, b) => (b.length > a.length ? b : a))
    .slice(0, ignoringLengthMax)
    .toLowerCase();
  if (part === '') return undefined;
  const anyForm = withOtherForms(part);
  if (!kernel) return { length: part.length, within: anyForm };
  const ascii = simd(kernel, Buffer.from(part), true);
  const forms = Object.entries({ k: '\u212a', s: '\u017f' }).flatMap(([letter, form]) =>
    part.includes(letter) ? simd(kernel, Buffer.from(form), false) : [],
  );
  return {
    length: part.length,
    within: (bytes) => (forms.some((form) => form(bytes)(0) >= 0) ? anyForm : ascii)(bytes),
  };
}

function withOtherForms(part: string): Needle['within'] {
  const source = part.replace(/[ks]|\W/g, (character) => otherForms[character] ?? `\\${character}`);
  const pattern = new RegExp(source, 'gi');
  return (bytes) => {
    const characters = bytes.toString('latin1');
    return (from) => {
      pattern.lastIndex = from;
      return pattern.exec(characters)?.index ?? -1;
    };
  };
}

/** The bytes are copied in windows of this size, which stay in the processor's cache. */
const windowBytes = 1 << 15;

function simd(kernel: Kernel, needle: Uint8Array, ignoreCase: boolean): Needle['within'] {
  const { bytes: memory, textAt, needlesAt, findNeedle } = kernel;
  const encoded = encodeNeedle(kernel, needle, ignoreCase);
  const { length } = needle;
  return (bytes) => {
    memory.set(encoded, needlesAt);
    let [start, end] = [0, 0];
    return (from) => {
      for (let at = from; at + length <= bytes.length; at = end - length + 1) {
        if (at < start || at + length > end) {
          [start, end] = [at, Math.min(bytes.length, at + windowBytes)];
          bytes.copy(memory, textAt, start, end);
        }
        const found = findNeedle(textAt + at - start, textAt + end - start, 0, length);
        if (found !== 0) return found - textAt + start;
      }
      return -1;
    };
  };
}
