import { durationText, parseTypedDurationMs } from '@signaldb/codecs/duration';

/** The unit in which a program counts an amount that people may write in other units. */
export type Unit = 'bytes' | 'milliseconds' | 'seconds';

/** How amounts are written, for error messages. */
export const unitExamples: Readonly<Record<Unit, string>> = {
  bytes: 'a size such as 512MiB or 2GB, or a number of bytes',
  milliseconds: 'a time such as 200ms, 5s, 1h30m or 7d, or a number of milliseconds',
  seconds: 'a time such as 5s, 1h30m or 7d, or a number of seconds',
};

/**
 * Reads a number, or an amount with a unit such as `512MiB` or `1h30m`.
 * @returns undefined if the text is neither, or if it is ambiguous, such as `1,500` or the size `512m`
 */
export function parseAmount(text: string, unit?: Unit): number | undefined {
  const plain = text.trim().replace(/(?<=\d)_(?=\d)/g, '');
  // `5.000` is five thousand in much of Europe.
  if (plain === '' || /^[1-9]\d{0,2}\.000$/.test(plain)) return undefined;
  if (!Number.isNaN(Number(plain))) return Number(plain);
  if (unit === undefined) return undefined;
  if (unit === 'bytes') return parseBytes(plain);
  const ms = parseTypedDurationMs(plain);
  return ms !== undefined && unit === 'seconds' ? ms / 1000 : ms;
}

const prefixes = 'kmgtp';

/** `MB` and Kubernetes' `M` are powers of 1000. `MiB` and `Mi` are powers of 1024. */
function parseBytes(text: string): number | undefined {
  const [, amount, prefix, suffix = ''] = /^((?:\d*\.)?\d+)\s*(?:b|bytes?|([kmgtp])(ib|i|b)?)$/i.exec(text) ?? [];
  if (amount === undefined) return undefined;
  if (prefix === undefined) return Number(amount);
  // `512m` is 512 MiB for Docker and Java, but half a byte for Kubernetes.
  if (suffix === '' && /[mgtp]/.test(prefix)) return undefined;
  const base = /i/i.test(suffix) ? 1024 : 1000;
  return Math.round(Number(amount) * base ** (prefixes.indexOf(prefix.toLowerCase()) + 1));
}

const byteUnits = Object.entries({ GiB: 2 ** 30, GB: 1e9, MiB: 2 ** 20, MB: 1e6, KiB: 2 ** 10 });

/** Writes an amount exactly, in the largest unit that divides it. `parseAmount` reads the result. */
export function amountText(amount: number, unit: Unit): string {
  if (amount === 0 || !Number.isInteger(amount)) return String(amount);
  if (unit !== 'bytes') return durationText(unit === 'seconds' ? amount * 1000 : amount);
  const [name, size] = byteUnits.find(([, size]) => amount % size === 0) ?? ['', 1];
  return `${amount / size}${name}`;
}
