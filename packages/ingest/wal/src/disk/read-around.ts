import type { LogFile, LogIo } from './log-io.ts';

/** File systems read and replace at least this much at once. One bad sector makes all of it unreadable. */
export const pageBytes = 4096;
/** Stands for bytes that the disk can't read. No record begins with it, and unused space has only zeros. */
const placeholder = 0xff;

/** Whether the disk can't read some bytes, for example because of a bad sector or a wrong checksum of the file system. */
export function isUnreadable(error: unknown): boolean {
  return (error as NodeJS.ErrnoException)?.code === 'EIO';
}

/**
 * Reads from `position` into `into`, which must not reach beyond the end of the file. Pages that the disk can't read are filled with bytes
 * that aren't a record, so that everything after them is still found.
 */
export async function readAround(
  file: Pick<LogFile, 'read'>,
  into: Uint8Array,
  position: number,
  onUnreadable?: (gap: { readonly from: number; readonly to: number }) => void,
): Promise<number> {
  try {
    return await file.read(into, position);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  const end = position + into.length;
  const middle = Math.floor((position + into.length / 2) / pageBytes) * pageBytes;
  const cut = middle > position ? middle : middle + pageBytes;
  if (cut >= end) {
    into.fill(placeholder);
    onUnreadable?.({ from: position, to: end });
    return into.length;
  }
  const first = await readAround(file, into.subarray(0, cut - position), position, onUnreadable);
  if (first < cut - position) return first;
  return first + (await readAround(file, into.subarray(cut - position), cut, onUnreadable));
}

/** Whether the disk can read a part of a file. */
export async function isReadable(file: Pick<LogFile, 'read'>, from: number, bytes: number): Promise<boolean> {
  const buffer = Buffer.allocUnsafe(Math.min(bytes, 2 ** 20));
  try {
    for (let done = 0; done < bytes; done += buffer.length)
      await file.read(buffer.subarray(0, Math.min(buffer.length, bytes - done)), from + done);
    return true;
  } catch (error) {
    if (isUnreadable(error)) return false;
    throw error;
  }
}

/**
 * Writes bytes, even where the disk can't read the old ones. There, only whole pages can be written, because the system would have to read
 * the rest of a page first.
 */
export async function writeOver(file: LogFile, bytes: Uint8Array, position: number): Promise<void> {
  try {
    await file.write([bytes], position);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const from = Math.floor(position / pageBytes) * pageBytes;
    const whole = Buffer.alloc(Math.ceil((position + bytes.length - from) / pageBytes) * pageBytes);
    const there = Math.min(whole.length, Math.max(0, (await file.size()) - from));
    await readAround(file, whole.subarray(0, there), from);
    whole.set(bytes, position - from);
    await file.write([whole], from);
  }
}

/** Reads a small file. If the disk can't read it, its text is empty, as if it were damaged. Returns `undefined` if there is none. */
export async function readTextAround(io: Pick<LogIo, 'readText'>, path: string): Promise<string | undefined> {
  try {
    return await io.readText(path);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return '';
  }
}
