import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';

/**
 * The LSN of the last journal record that was on disk before its command was answered. Without it, a journal that has
 * lost acknowledged records at its end looks like one whose last write never finished.
 */
export interface AcknowledgedMark {
  /**
   * The LSN in the file. Undefined if it has none, because it is damaged or an older version has written the folder.
   */
  readonly lsn: number | undefined;
  /** Resolves when this LSN, or a higher one, is in the file and on disk. */
  advance(lsn: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * The file has two copies, each in its own disk sector. They are written in turn, so an unfinished write leaves the
 * other one intact.
 */
const slotBytes = 4096;
const pattern = /^signaldb-flowctl-acknowledged 1 (\d{16}) ([0-9a-f]{8})\n$/;
const textBytes = 'signaldb-flowctl-acknowledged 1 0123456789012345 01234567\n'.length;

export async function openAcknowledgedMark(path: string): Promise<AcknowledgedMark> {
  const file = await open(path, 'r+').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return open(path, 'w+');
    throw error;
  });
  const slots = await Promise.all([0, 1].map((slot) => readSlot(file, slot)));
  const lsn = slots.some((found) => found !== undefined) ? Math.max(...slots.map((found) => found ?? 0)) : undefined;
  let written = lsn ?? 0;
  let wanted = written;
  let slot = slots[0] === lsn ? 1 : 0;
  let writing: Promise<void> | undefined;

  async function write(): Promise<void> {
    const next = wanted;
    await file.write(textOf(next), slot * slotBytes, 'latin1');
    await file.datasync();
    slot = 1 - slot;
    written = next;
  }

  return {
    lsn,
    async advance(through) {
      wanted = Math.max(wanted, through);
      while (written < through) {
        writing ??= write().finally(() => {
          writing = undefined;
        });
        await writing;
      }
    },
    async close() {
      await writing?.catch(() => {});
      await file.close();
    },
  };
}

async function readSlot(file: FileHandle, slot: number): Promise<number | undefined> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(textBytes), 0, textBytes, slot * slotBytes);
  const [, digits, checksum] = pattern.exec(buffer.toString('latin1', 0, bytesRead)) ?? [];
  return digits !== undefined && checksumOf(digits) === checksum ? Number(digits) : undefined;
}

function textOf(lsn: number): string {
  const digits = String(lsn).padStart(16, '0');
  return `signaldb-flowctl-acknowledged 1 ${digits} ${checksumOf(digits)}\n`;
}

const checksumOf = (text: string) => crc32(text).toString(16).padStart(8, '0');
