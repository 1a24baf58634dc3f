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
  const ms = parseMilliseconds(plain);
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

/** `M` is missing, because it may mean minutes or months. */
const timeUnits: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(ms|msecs?|millis|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, 1000],
  [/^m$/, 60_000],
  [/^(mins?|minutes?)$/i, 60_000],
  [/^(h|hrs?|hours?)$/i, 3_600_000],
  [/^(d|days?)$/i, 86_400_000],
  [/^(w|weeks?)$/i, 7 * 86_400_000],
  [/^(y|years?)$/i, 365 * 86_400_000],
];

function parseMilliseconds(text: string): number | undefined {
  let sum = 0;
  let read = 0;
  for (const [part, amount, name = ''] of text.matchAll(/((?:\d*\.)?\d+)\s*([a-z]+)\s*/giy)) {
    const ms = timeUnits.find(([names]) => names.test(name))?.[1];
    if (ms === undefined) return undefined;
    sum += Number(amount) * ms;
    read += part.length;
  }
  // Removes the error of binary fractions, as in 1.1 × 1000. A real fraction of a millisecond stays.
  return read === text.length ? Number(sum.toFixed(4)) : undefined;
}

const steps: Readonly<Record<Unit, readonly (readonly [name: string, size: number])[]>> = {
  bytes: [
    ['GiB', 2 ** 30],
    ['GB', 1e9],
    ['MiB', 2 ** 20],
    ['MB', 1e6],
    ['KiB', 2 ** 10],
  ],
  milliseconds: [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['m', 60_000],
    ['s', 1000],
    ['ms', 1],
  ],
  seconds: [
    ['d', 86_400],
    ['h', 3600],
    ['m', 60],
    ['s', 1],
  ],
};

/** Writes an amount exactly, in the largest unit that divides it. `parseAmount` reads the result. */
export function amountText(amount: number, unit: Unit): string {
  const step = amount === 0 ? undefined : steps[unit].find(([, size]) => amount % size === 0);
  return step ? `${amount / step[1]}${step[0]}` : String(amount);
}
