import { crc32c } from '@node-rs/crc32';

const checksum = (lsn: string): string => crc32c(Buffer.from(lsn)).toString(16).padStart(8, '0');

/** The text of the file `trimmed`. It has a checksum, because records that it covers by mistake would never be read. */
export function encodeTrimMark(lsn: number): string {
  return `${lsn} ${checksum(String(lsn))}\n`;
}

/** Returns undefined if the text is damaged. Older versions wrote no checksum. */
export function decodeTrimMark(text: string): number | undefined {
  const [, lsn, sum] = /^(\d{1,16})(?: ([0-9a-f]{8}))?\n$/.exec(text) ?? [];
  return lsn === undefined || (sum !== undefined && sum !== checksum(lsn)) ? undefined : Number(lsn);
}
