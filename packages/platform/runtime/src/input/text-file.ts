import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { guessEncoding } from './encoding.ts';
import { InputError } from './input-error.ts';

const readProblems: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user has no permission',
  EISDIR: 'it is a directory. Docker creates a directory if a file that it should mount is missing',
};

/** Reads a file that somebody saved with an editor, see `decodeText`. @throws InputError */
export function readTextFile(file: string): string {
  return decodeText(readBytes(file));
}

/** Reads a file as UTF-8. Undefined if it doesn't exist. */
export function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** @throws InputError that says why the file can't be read */
export function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new InputError(`can't be read (${code})${readProblems[code] ? `: ${readProblems[code]}` : ''}`);
  }
}

/**
 * Decodes UTF-8, UTF-16 or Windows-1252. The result has no byte order mark, and its lines end with LF.
 * @throws InputError for other encodings and for binary data
 */
export function decodeText(bytes: Buffer): string {
  const utf16 = utf16Of(bytes);
  const lines = utf16
    ? new TextDecoder(utf16).decode(bytes).split(lineEnd)
    : bytes.toString('latin1').split(lineEnd).map(decodeLine);
  const binary = lines.findIndex((line) => line.includes('\0'));
  if (binary >= 0)
    throw new InputError('this is binary data or an unknown encoding. Save it as UTF-8 text', binary + 1);
  // Files that were joined have a mark at the start of each part. DOS programs end a file with Ctrl-Z.
  const text = lines.map((line) => line.replace(/^\ufeff+/, '')).join('\n');
  return text.endsWith('\x1a') ? text.slice(0, -1) : text;
}

const lineEnd = /\r*\n|\r/;

/** Without a byte order mark, the first character tells: it is ASCII, so one of its two bytes is 0. */
function utf16Of([first, second]: Buffer): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second) ? 'utf-16be' : undefined;
}

/** Each line is decoded by itself, because a file may have been edited with several programs. */
function decodeLine(latin1: string, index: number): string {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  const content = Buffer.from(latin1.replace(/(^|\s)#.*/s, ''), 'latin1');
  if (isUtf8(content)) return bytes.toString();
  if (guessEncoding(content) !== 'windows-1252')
    throw new InputError('the text is neither UTF-8 nor Windows-1252. Save the file as UTF-8', index + 1);
  return new TextDecoder('windows-1252').decode(bytes);
}
