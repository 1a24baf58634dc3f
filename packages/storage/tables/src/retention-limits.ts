// How long a table's rows are kept, as operators and table properties say it.
import { parseDurationNs } from '@signaldb/codecs/duration';

/** How much of a table is kept. An absent limit means that there is none. */
export interface RetentionLimits {
  /** Rows that are older may be removed. */
  readonly ageMsMax?: number;
  /** If the table's data files are larger together, the oldest may be removed. */
  readonly bytesMax?: number;
}

/** The table property with the limits of one table, in the form of `writer.retention`. */
export const retentionProperty = 'signaldb.retention';
/** The table property that names the column with the time of a row, for tables of users. */
export const retentionColumnProperty = 'signaldb.retention-column';

/** For error messages. */
export const limitForms = 'an age such as 12h or 30d, a size such as 500GB, both as 30d+500GB, or forever';
const bytes: Readonly<Record<string, number>> = {
  B: 1,
  MB: 1e6,
  GB: 1e9,
  TB: 1e12,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
};

/** Parses limits such as `30d+500GB`. Throws RangeError that says what is expected. */
export function parseLimits(text: string): RetentionLimits {
  const limits: { ageMsMax?: number; bytesMax?: number } = {};
  if (text.trim() === 'forever') return limits;
  for (const part of text.split('+')) {
    const [, amount = '', unit = ''] = /^(\d{1,15}(?:\.\d{1,3})?)([A-Za-z]{1,3})$/.exec(part.trim()) ?? [];
    const ageMs = Number((parseDurationNs(amount + unit) ?? 0n) / 1_000_000n);
    const name = ageMs > 0 ? 'ageMsMax' : 'bytesMax';
    const value = ageMs || Math.floor(Number(amount) * (bytes[unit] ?? 0));
    if (!(value > 0) || !Number.isSafeInteger(value) || limits[name] !== undefined)
      throw new RangeError(`invalid retention "${text.slice(0, 100)}": expected ${limitForms}`);
    limits[name] = value;
  }
  return limits;
}
