// How a copy of the real hour differs from it. No change alters the length of a value or the order of values.

export interface Copy {
  /** Its hour, as Unix time in hours. */
  readonly hour: number;
  /** That hour less the real one. */
  readonly movedHours: number;
  /** Set for the input of a segment. It keeps its pods, which are renamed later, and never has the sought request. */
  readonly isInput?: boolean;
}

export const dayOf = (hour: number): number => Math.floor(hour / 24);
export const movedNsOf = ({ movedHours }: Copy): bigint => BigInt(movedHours) * 3_600_000_000_000n;

const podPattern = /-[\da-f]{10}(?=-[\da-z]{5})/g;

/** Every deployment is rolled out at midnight, which changes the hash in its pods' names. */
export const withPodsOf = (day: number, text: string): string =>
  text.replace(podPattern, `-${(day % 36 ** 2).toString(36).padStart(2, '0').padEnd(10, 'z')}`);

/** Renames the pods in place. Returns whether there are any. */
export function renamePods(bytes: Buffer, day: number): boolean {
  const text = bytes.toString('latin1');
  const renamed = withPodsOf(day, text);
  bytes.write(renamed, 'latin1');
  return renamed !== text;
}

const digits = Buffer.from('0123456789abcdef');

/** Changes the last four hexadecimal digits before `end` in place. The real hour keeps its ids. */
export function changeId(bytes: Uint8Array, end: number, { movedHours }: Copy): void {
  for (let i = 0; i < 4; i++) {
    const digit = bytes[end - 1 - i]!;
    bytes[end - 1 - i] = digits[((digit & 15) + 9 * (digit >> 6) + (movedHours >> (4 * i))) & 15]!;
  }
}

/** What changes in a column. Of all lines' ids, only that of the one request which is searched for changes. */
export type Change = 'hour' | 'time' | 'pod' | 'trace' | 'request';

export function changeOf(column: string): Change | undefined {
  if (column === 'hour') return 'hour';
  if (/^(start_|observed_|received_)?time$/.test(column)) return 'time';
  if (/pod((\.|_x2E)name)?$/.test(column)) return 'pod';
  return column === 'trace_id' ? 'trace' : undefined;
}

/** Moves 64-bit times in place. 0 stands for an unknown time. */
export function moveTimes(bytes: Buffer, change: 'hour' | 'time', copy: Copy): void {
  const distance = movedNsOf(copy) / (change === 'hour' ? 1000n : 1n);
  const times = new BigInt64Array(new Uint8Array(bytes).buffer);
  for (let i = 0; i < times.length; i++) if (times[i] !== 0n) times[i]! += distance;
  bytes.set(new Uint8Array(times.buffer));
}

/** A column's least or greatest value in a copy. */
export function changedBound(bound: Uint8Array, change: Change | undefined, copy: Copy): Uint8Array {
  if (!change) return bound;
  const bytes = Buffer.from(bound);
  if (change === 'hour' || change === 'time') moveTimes(bytes, change, copy);
  else if (change === 'pod' && !copy.isInput) renamePods(bytes, dayOf(copy.hour));
  else if (change === 'trace' && bytes.length === 32) changeId(bytes, 32, copy);
  return bytes;
}
