// Numbers and times as people read them. Times are in the browser's zone, or in UTC.

type Units = readonly (readonly [size: number, name: string])[];

const digits = (value: number): string => String(Math.abs(value) >= 100 ? Math.round(value) : +value.toPrecision(3));

function scaled(value: number, units: Units): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? '–' : String(value);
  const [size, name] = units.findLast(([size]) => Math.abs(value) >= size) ?? units[0]!;
  return digits(value / size) + name;
}

const counts: Units = ['', 'k', 'M', 'G', 'T', 'P', 'E'].map((name, power) => [1000 ** power, name]);
const sizes: Units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'].map((name, power) => [1024 ** power, ` ${name}`]);
const durations: Units = [
  [1e-6, ' ns'],
  [1e-3, ' µs'],
  [1, ' ms'],
  [1000, ' s'],
  [60_000, ' min'],
  [3_600_000, ' h'],
  [86_400_000, ' d'],
];

export const formatNumber = (value: number): string => scaled(value, counts);
export const formatBytes = (bytes: number): string => scaled(bytes, sizes);
export const formatMs = (ms: number): string => (ms === 0 ? '0' : scaled(ms, durations));
export const formatSeconds = (seconds: number): string => formatMs(seconds * 1000);
export const formatRate = (perSecond: number): string => `${formatNumber(perSecond)}/s`;
export const formatCount = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** A small share keeps two digits, so that rare errors don't appear as none. */
export function formatShare(share: number): string {
  const percent = share * 100;
  return Number.isFinite(percent) ? `${+(percent < 1 ? percent.toPrecision(2) : percent.toFixed(1))}%` : '–';
}

export const clock = { isUtc: false };

/** `2026-01-31 14:05:09.123`. */
export function formatTime(ms: number): string {
  const local = new Date(clock.isUtc ? ms : ms - new Date(ms).getTimezoneOffset() * 60_000);
  return Number.isNaN(local.getTime()) ? '–' : local.toISOString().replace('T', ' ').slice(0, -1);
}

export const formatSecond = (ms: number): string => formatTime(ms).slice(0, 19);

export const msOfNs = (ns: string | bigint): number => Number(BigInt(ns) / 1000n) / 1000;

/** Keeps only the beginning of the UUID in a service's id. */
export const shortId = (id: string): string => id.replace(/([0-9a-f]{8})(-[0-9a-f]{4}){3}-[0-9a-f]{12}/, '$1');
