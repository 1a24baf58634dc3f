// The calendar in which times are shown and rounded. A wall time is what a zone's clocks show, counted like Unix time.

/** `zone` is `UTC`, a name of IANA, or empty for the browser's. Days count from Sunday, and months from January, as 0. */
export const clock = { zone: '', weekStartDay: 1, fiscalStartMonth: 0 };

const dayMs = 86_400_000;
const formats = new Map<string, Intl.DateTimeFormat>();

function formatOf(timeZone: string): Intl.DateTimeFormat {
  if (!formats.has(timeZone))
    formats.set(timeZone, new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }));
  return formats.get(timeZone)!;
}

/** The zone that a dashboard or a URL names. Empty for `browser` and for names that the browser doesn't know. */
export function zoneNamed(name: string): string {
  // The first use of Intl takes tens of milliseconds.
  if (/^(browser|default|local|)$/.test(name)) return '';
  if (name.toUpperCase() === 'UTC') return 'UTC';
  try {
    formatOf(name);
    return name;
  } catch {
    return '';
  }
}

/** How far a zone's clocks are ahead of UTC at a time. */
export function offsetMs(ms: number, zone: string = clock.zone): number {
  const date = new Date(ms);
  if (zone === 'UTC' || Number.isNaN(+date)) return 0;
  if (zone === '') return -date.getTimezoneOffset() * 60_000;
  const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(formatOf(zone).format(date)) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** The wall time at a Unix time. */
export const wallOf = (ms: number): number => ms + offsetMs(ms);

/** The first Unix time with this wall time. A wall time that the clocks skip moves forward. */
export function instantOf(wallMs: number): number {
  const candidates = [wallMs - offsetMs(wallMs - dayMs), wallMs - offsetMs(wallMs + dayMs)];
  return candidates.find((ms) => wallOf(ms) === wallMs) ?? candidates[0]!;
}
