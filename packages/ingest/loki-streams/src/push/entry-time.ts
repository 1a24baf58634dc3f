// The time of an entry. The API takes nanoseconds, but scripts often send another unit, which would put the line in 1970.

import { OtlpDecodeError } from '@signaldb/otlp';

/** The first second of 1973, and the last whole second that fits into 64 bits of nanoseconds, which is in 2262. */
const [secondsMin, secondsMax] = [94_694_400, 9_223_372_035];
const nsPerSecond = 1_000_000_000n;
/** What a count of seconds, milliseconds or microseconds is multiplied by. */
const unitsNs = [nsPerSecond, 1_000_000n, 1000n];

/** A Unix time. Readers reuse one object for all entries. */
export class EntryTime {
  seconds = 0;
  nanoseconds = 0;

  /**
   * Takes a time before 1973 for a count of seconds, milliseconds or microseconds. At most one of these units gives a
   * time from 1973 to 2262. The time 0 stays, and means that the entry has none.
   * @throws OtlpDecodeError if no unit fits
   */
  set(seconds: number, nanoseconds: number): void {
    this.seconds = seconds;
    this.nanoseconds = nanoseconds;
    if ((seconds >= secondsMin && seconds <= secondsMax) || (seconds === 0 && nanoseconds === 0)) return;
    const sent = BigInt(seconds) * nsPerSecond + BigInt(nanoseconds);
    const fitting = unitsNs.map((ns) => sent * ns).find(isInRange);
    if (fitting === undefined)
      throw new OtlpDecodeError(`the time ${sent} is outside the years 1973 to 2262; send Unix time in nanoseconds`);
    this.seconds = Number(fitting / nsPerSecond);
    this.nanoseconds = Number(fitting % nsPerSecond);
  }

  /** Takes a time of RFC 3339. @throws OtlpDecodeError */
  setDate(text: string): void {
    const [, whole, fraction = '', zone] = /^([\d-]{10}T[\d:]{8})(?:\.(\d+))?(Z|[-+]\d\d:\d\d)$/.exec(text) ?? [];
    this.seconds = Date.parse(`${whole}${zone}`) / 1000;
    this.nanoseconds = Number(fraction.slice(0, 9).padEnd(9, '0'));
    if (this.seconds >= secondsMin && this.seconds <= secondsMax) return;
    const shown = JSON.stringify(text.slice(0, 40));
    throw new OtlpDecodeError(`invalid time ${shown}; send a date from 1973 to 2262, such as 2026-01-31T12:00:00Z`);
  }
}

const isInRange = (ns: bigint): boolean => ns / nsPerSecond >= secondsMin && ns / nsPerSecond <= secondsMax;
