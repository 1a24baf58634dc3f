// Lines are found in a "raw" string that has one character for each code unit of the file, so that an index in it gives
// the offset in the file. Then each line is decoded by itself, and a damaged one affects no other.
import { isUtf8 } from 'node:buffer';
import { PermanentError } from '@signaldb/pipeline';

export interface Encoding {
  readonly name: string;
  /** The size of a code unit. */
  readonly unitBytes: 1 | 2;
  /** The length of the byte order mark. */
  readonly markBytes: number;
  raw(bytes: Buffer): string;
  /** Undefined if the line is invalid in this encoding. */
  decode(raw: string): string | undefined;
}

/** The characters of the bytes 0x80 to 0x9f. Some versions of Node's TextDecoder give control characters instead. */
const windows1252High = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';
const fromWindows1252 = (raw: string) => raw.replace(/[\x80-\x9f]/g, (c) => windows1252High[c.charCodeAt(0) - 0x80]!);

const beyondAscii = /[\x80-\xff]/;

function fromUtf8(raw: string): string | undefined {
  const bytes = Buffer.from(raw, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : undefined;
}

/** The standard name of an encoding. Undefined if there is no such encoding. */
export function encodingName(label: string): string | undefined {
  try {
    return new TextDecoder(label.replace(/^latin-/i, 'latin')).encoding;
  } catch {
    return undefined;
  }
}

/**
 * The encoding of a file that begins with `head`. A byte order mark overrides the label. Without both, a line that isn't
 * UTF-8 is Windows-1252, unless other lines show that the file is UTF-8.
 * @throws PermanentError
 */
export function encodingOf(head: Buffer, label: string | undefined): Encoding {
  const start = head.toString('hex', 0, 4);
  const named = label === undefined ? undefined : encodingName(label);
  if (start === 'fffe0000' || start === '0000feff') throw new PermanentError('it is UTF-32. Save it as UTF-8');
  if (start.startsWith('efbbbf')) return ofBytes('utf-8', fromUtf8, 3);
  if (/^(fffe|feff)/.test(start)) return utf16(start.startsWith('feff'), 2);
  if (named?.startsWith('utf-16') || (!named && /^(00..00..|..00..00)$/.test(start) && start !== '00000000'))
    return utf16(named === 'utf-16be' || start.startsWith('00'), 0);
  if (named === 'windows-1252') return ofBytes(named, fromWindows1252);
  if (named !== undefined && named !== 'utf-8') return ofBytes(named, decoderOf(named));

  const lines = head
    .toString('latin1')
    // The head may end within a character.
    .replace(/[\xc2-\xf4][\x80-\xbf]{0,2}$/, '')
    .split(/[\r\n]/)
    .filter((line) => beyondAscii.test(line));
  const invalid = lines.filter((line) => fromUtf8(line) === undefined);
  if (named || (lines.length > 0 && 2 * invalid.length <= lines.length)) return ofBytes('utf-8', fromUtf8);
  // Western languages have few accented letters in a row, but Cyrillic, Greek and East Asian text has many.
  if (invalid.some((line) => /[\x80-\xff]{4}/.test(line)))
    throw new PermanentError(
      'it is neither UTF-8 nor Windows-1252. Set config.encoding, for example to windows-1251 or shift_jis',
    );
  return ofBytes('utf-8 or windows-1252', (raw) => fromUtf8(raw) ?? fromWindows1252(raw));
}

function ofBytes(name: string, decode: Encoding['decode'], markBytes = 0): Encoding {
  return {
    name,
    unitBytes: 1,
    markBytes,
    raw: (bytes) => bytes.toString('latin1'),
    decode: (raw) => (beyondAscii.test(raw) ? decode(raw) : raw),
  };
}

function utf16(isBigEndian: boolean, markBytes: number): Encoding {
  const units = (bytes: Buffer) => bytes.subarray(0, bytes.length & ~1);
  return {
    name: 'utf-16',
    unitBytes: 2,
    markBytes,
    raw: (bytes) => (isBigEndian ? Buffer.from(units(bytes)).swap16() : units(bytes)).toString('utf16le'),
    decode: (raw) => (raw.isWellFormed() ? raw : undefined),
  };
}

function decoderOf(name: string): Encoding['decode'] {
  const decoder = new TextDecoder(name);
  return (raw) => {
    const text = decoder.decode(Buffer.from(raw, 'latin1'));
    return text.includes('\ufffd') ? undefined : text;
  };
}
