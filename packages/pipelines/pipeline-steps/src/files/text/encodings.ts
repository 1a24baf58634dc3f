// Lines are found in a "raw" string that has one character for each code unit of the file, so that an index in it gives
// the offset in the file. Lines are decoded afterwards, so a damaged one affects no other.
import { PermanentError } from '@signaldb/pipeline';
import { guessEncoding } from '@signaldb/runtime';
import { encodingName } from './text-options.ts';

export interface Encoding {
  readonly name: string;
  /** The size of a code unit. */
  readonly unitBytes: 1 | 2;
  /** The length of the byte order mark. */
  readonly markBytes: number;
  raw(bytes: Buffer): string;
  /** Undefined if the lines are invalid in this encoding. */
  decode(raw: string): string | undefined;
}

const beyondAscii = /[\x80-\xff]/;
const sampleCharacters = 16 << 10;

const markedEncodings: Readonly<Record<string, string>> = {
  '\xef\xbb\xbf': 'utf-8',
  '\xff\xfe': 'utf-16le',
  '\xfe\xff': 'utf-16be',
};

/** Guesses from the first part that has characters beyond ASCII. */
function detect(...parts: string[]): string {
  // A part may begin within a character of UTF-8.
  const raw = parts.map((part) => part.replace(/^[\x80-\xbf]{1,3}/, '')).find((part) => beyondAscii.test(part)) ?? '';
  const start = raw.search(beyondAscii);
  const name = guessEncoding(Buffer.from(raw.slice(start, start + sampleCharacters), 'latin1'));
  if (name) return name;
  throw new PermanentError('it is neither UTF-8 nor Windows-1252. Set config.encoding, such as windows-1251 or gbk');
}

/**
 * The encoding of a file that begins with `head`. A byte order mark overrides the label. Without both, the first lines
 * that aren't ASCII decide.
 * @throws PermanentError, also from `decode`
 */
export function encodingOf(head: Buffer, label: string | undefined): Encoding {
  const start = head.toString('latin1');
  if (/^(\xff\xfe\0\0|\0\0\xfe\xff)/.test(start)) throw new PermanentError('it is UTF-32. Save it as UTF-8');
  const mark = Object.keys(markedEncodings).find((bytes) => start.startsWith(bytes)) ?? '';
  let name = markedEncodings[mark] ?? (label && encodingName(label));
  const isWide = name?.startsWith('utf-16') ?? false;
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  /** The bytes that were read last. They are a better sample than one line. */
  let latest = start;
  return {
    get name() {
      return name ?? 'utf-8';
    },
    unitBytes: isWide ? 2 : 1,
    markBytes: mark.length,
    raw(bytes) {
      if (!isWide) latest = bytes.toString('latin1');
      const units = bytes.subarray(0, bytes.length & ~1);
      return isWide ? (name === 'utf-16be' ? Buffer.from(units).swap16() : units).toString('utf16le') : latest;
    },
    decode(raw) {
      if (isWide) return raw.isWellFormed() ? raw : undefined;
      if (!beyondAscii.test(raw)) return raw;
      name ??= detect(latest, raw);
      decoder ??= new TextDecoder(name, { fatal: true, ignoreBOM: true });
      try {
        return decoder.decode(Buffer.from(raw, 'latin1'));
      } catch {
        return undefined;
      }
    },
  };
}
