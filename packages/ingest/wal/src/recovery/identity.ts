import { randomInt, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { LogIo } from '../disk/log-io.ts';
import { readTextAround } from '../disk/read-around.ts';
import type { Segment } from '../disk/segments.ts';
import { orIoError, WalError } from '../errors.ts';
import { formatVersion, lsnOfName } from '../format/segment.ts';
import type { LogIdentity } from './recover.ts';

/** Creates a unique id and salt. */
export function newIdentity(): LogIdentity {
  return { id: randomUUID(), salt: randomInt(2 ** 32) };
}

/** The identity in the header of a segment. It has a checksum, which `log.json` hasn't. */
export function identityOf(segment: Segment): LogIdentity {
  return { id: segment.header.logId, salt: segment.header.salt };
}

/** Writes `log.json`. Resolves when it is on disk. */
export async function writeIdentity(io: LogIo, dir: string, identity: LogIdentity): Promise<void> {
  const text = `${JSON.stringify({ format: formatVersion, ...identity })}\n`;
  await orIoError(`write ${dir}/log.json`, () => io.replaceText(join(dir, 'log.json'), text, true));
}

/**
 * Reads `log.json`. Returns `undefined` if it is missing, or if it is damaged and there are segments: their headers say the same.
 * Throws FORMAT if it has another version, or doesn't describe a log.
 */
export async function readIdentity(io: LogIo, dir: string): Promise<LogIdentity | undefined> {
  const path = join(dir, 'log.json');
  const text = await orIoError(`read ${path}`, () => readTextAround(io, path));
  if (text === undefined) return undefined;
  const { format, id, salt } = parseJson(text);
  if (format === formatVersion && typeof id === 'string' && typeof salt === 'number') return { id, salt };
  const names = await orIoError(`read ${dir}`, () => io.list(dir));
  if (names.some((name) => lsnOfName(name) !== undefined)) return undefined;
  const isOther = typeof format === 'number' && format !== formatVersion;
  throw new WalError(
    'FORMAT',
    isOther
      ? `${dir} is of log format ${format}; this program reads format ${formatVersion}`
      : `${path} doesn't describe a write-ahead log`,
  );
}

function parseJson(text: string): { readonly format?: unknown; readonly id?: unknown; readonly salt?: unknown } {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}
