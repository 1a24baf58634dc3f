// Durations such as `1h30m`. Each language accepts a subset of this grammar, and checks that itself.

/** The two µ are the micro sign and the Greek letter. */
export const nsPerUnit = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
  d: 86_400e9,
  w: 7 * 86_400e9,
  y: 365 * 86_400e9,
} as const;
export type DurationUnit = keyof typeof nsPerUnit;

const part = /(\d{1,20}(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h|d|w|y)/y;

/** Parses a duration such as `1.5s`, `1h30m` or `7d` to nanoseconds. The units may stand in any order. */
export function parseDurationNs(text: string): bigint | undefined {
  let ns = 0n;
  part.lastIndex = 0;
  do {
    const [, count, unit] = part.exec(text) ?? [];
    if (count === undefined) return undefined;
    const size = nsPerUnit[unit as DurationUnit];
    ns += count.includes('.') ? BigInt(Math.round(Number(count) * size)) : BigInt(count) * BigInt(size);
  } while (part.lastIndex < text.length);
  return ns;
}

/** `M` is missing, because it may mean minutes or months. */
const unitNames: readonly (readonly [names: RegExp, unit: DurationUnit])[] = [
  [/^n(s|anos?|anoseconds?)$/i, 'ns'],
  [/^([uµμ]s|micros?|microseconds?)$/i, 'us'],
  [/^m(s|secs?|illis?|illiseconds?)$/i, 'ms'],
  [/^s(ecs?|econds?)?$/i, 's'],
  [/^min(s|utes?)?$/i, 'm'],
  [/^h(rs?|ours?)?$/i, 'h'],
  [/^d(ays?)?$/i, 'd'],
  [/^w(eeks?)?$/i, 'w'],
  [/^y(ears?)?$/i, 'y'],
];

/** Parses a duration to milliseconds, also with spaces and the names of units, as in `5 Seconds` or `1h 30min`. */
export function parseTypedDurationMs(text: string): number | undefined {
  const unitOf = (name: string) => unitNames.find(([names]) => names.test(name))?.[1] ?? name;
  const ns = parseDurationNs(
    text.replace(/\s+/g, ' ').replace(/(?<=[\d.]) ?([a-zµμ]+) ?(?=[\d.]|$)/gi, (_, name: string) => unitOf(name)),
  );
  // Removes the error of binary fractions, as in 1.1 years.
  return ns === undefined ? undefined : Number((Number(ns) / 1e6).toPrecision(15));
}

/** The length of a unit in milliseconds. */
export const msPerUnit = (unit: DurationUnit): number => nsPerUnit[unit] / 1e6;

/** Writes a duration in the largest unit up to days that divides it, such as `90s`. */
export function durationText(ms: number): string {
  const unit = (['d', 'h', 'm', 's'] as const).find((name) => ms % msPerUnit(name) === 0) ?? 'ms';
  return `${Math.round(ms / msPerUnit(unit))}${unit}`;
}
