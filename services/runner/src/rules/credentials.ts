// The tokens and headers of a receiver. They are in the fragment of its URL, which is never sent, so each receiver has
// its own and they are as secret as the URL. No message here repeats a value.
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { unescape as decodePercents } from 'node:querystring';
import { alertsPerMessageMax } from '@signaldb/protocol';
import { callerDir } from '@signaldb/runtime';

interface Header {
  readonly name: string;
  readonly prefix: string;
  /** The value, or the path of the file that has it. */
  readonly text: string;
  readonly isFile: boolean;
}

const usage =
  'after #, expected bearer_token=TOKEN, bearer_token_file=PATH, header=NAME:VALUE or header_file=NAME:PATH, joined by &';
/** The HTTP client sets these itself. */
const reserved = /^(?:host|connection|content-length|transfer-encoding|keep-alive|upgrade|expect)$/;
const isValue = (text: string): boolean => /^[\x20-\x7e]+$/.test(text);

function parseHeader(option: string): Header {
  const [, kind, file, encoded = ''] = /^(bearer_token|header)(_file)?=(.*)$/s.exec(option) ?? [];
  const given = decodePercents(encoded);
  const [, name, value] =
    kind === 'bearer_token' ? ['', 'authorization', given] : (/^([\w!#$%&'*+.^`|~-]+):(.*)$/s.exec(given) ?? []);
  const text = value?.trim();
  if (!name || !text) throw new Error(usage);
  if (reserved.test(name.toLowerCase())) throw new Error(`the header ${name} can't be set; remove it`);
  if (!file && !isValue(text)) throw new Error('a token or header may have only printable ASCII characters');
  return { name: name.toLowerCase(), prefix: kind === 'header' ? '' : 'Bearer ', text, isFile: file !== undefined };
}

/** The one option that is no header. @throws Error if it is invalid */
export function alertsPerMessageOf(url: string): number {
  const count = Number(/#(?:.*&)?alerts_per_message=([^&]*)/s.exec(url)?.[1] ?? 1);
  if (Number.isInteger(count) && count >= 1 && count <= alertsPerMessageMax) return count;
  throw new Error(`alerts_per_message must be a whole number from 1 to ${alertsPerMessageMax}`);
}

function parseHeaders(url: string): Header[] {
  const fragment = /#(.*)$/s.exec(url)?.[1] ?? '';
  const options = fragment.split('&').filter((option) => !option.startsWith('alerts_per_message='));
  return /=|^(?:bearer|header)/i.test(fragment) ? options.map(parseHeader) : [];
}

/** Why the fragment of a receiver's URL is invalid. Undefined if it is valid. */
export function credentialsProblem(url: string): string | undefined {
  try {
    parseHeaders(url);
    alertsPerMessageOf(url);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

async function readValue({ name, text }: Header): Promise<string> {
  const content = await readFile(resolve(callerDir(), text), 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    throw new Error(`cannot read the file for the header ${name} (${code}); check its path in the receiver's URL`);
  });
  if (isValue(content.trim())) return content.trim();
  throw new Error(`the file for the header ${name} must have one line of printable ASCII characters`);
}

/** The headers of a request. Files are read each time, because tokens are rotated. @throws Error if one is unusable */
export async function headersOf(url: string): Promise<Record<string, string>> {
  const pairs = parseHeaders(url).map(async (header) => [
    header.name,
    header.prefix + (header.isFile ? await readValue(header) : header.text),
  ]);
  return Object.fromEntries(await Promise.all(pairs));
}
