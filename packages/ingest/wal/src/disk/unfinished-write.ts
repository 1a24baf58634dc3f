import { decodeHeader, recordHeaderBytes } from '../format/record.ts';
import type { LogFile } from './log-io.ts';
import { isReadable } from './read-around.ts';
import { sectorBytes } from './written-whole.ts';

/**
 * Whether the bytes behind a log's last whole record may be an acknowledged record that was damaged. The beginning of a record with only zeros
 * after it is taken for a write that was never finished. After a power loss, a write may also lack its beginning. But an acknowledged record
 * whose beginning has become zeros looks the same, so that counts as damaged.
 */
export async function mayBeAcknowledged(
  file: LogFile,
  { salt, offset, bytes }: { readonly salt: number; readonly offset: number; readonly bytes: number },
): Promise<boolean> {
  if (!(await isReadable(file, offset, bytes))) return true;
  if (bytes < recordHeaderBytes) return false;
  const head = Buffer.alloc(recordHeaderBytes);
  await file.read(head, offset);
  const header = decodeHeader(head, 0, salt);
  if (header === undefined || header.bytes <= bytes) return true;
  // The record may end with zeros. If something else is in its last sector, that was written.
  const end = offset + header.bytes;
  const lastSector = Math.floor((end - 1) / sectorBytes) * sectorBytes;
  return offset + bytes > lastSector && (await file.size()) >= end;
}
