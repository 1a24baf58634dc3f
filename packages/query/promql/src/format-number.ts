// Numbers in labels and messages, written as Prometheus writes them.

function special(value: number): string | undefined {
  if (Math.abs(value) === Infinity) return value > 0 ? '+Inf' : '-Inf';
  return Object.is(value, -0) ? '-0' : undefined;
}

/** The shortest digits that identify the value, without an exponent. */
export function formatDecimal(value: number): string {
  const text = special(value) ?? String(value);
  const match = /^(-?)(\d)\.?(\d*)e(.+)$/.exec(text);
  if (!match) return text;
  const [, sign, first, rest] = match;
  const exponent = Number(match[4]);
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${first}${rest}`;
  return `${sign}${first}${rest!.padEnd(exponent, '0')}`;
}

/** The shortest digits that identify the value, with an exponent below 1e-4 and from 1e6, like Go's `%g`. */
export function formatGeneral(value: number, exponentFrom = 1e6): string {
  const size = Math.abs(value);
  if (size === 0 || !Number.isFinite(size) || (size >= 1e-4 && size < exponentFrom)) return formatDecimal(value);
  return value.toExponential().replace(/(?<=e[-+])\d$/, '0$&');
}

/** Parses a decimal number, `Inf` or `NaN`. Returns `undefined` for any other text. */
export function parseFloatText(text: string): number | undefined {
  if (/^[-+]?inf(inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  if (/^nan$/i.test(text)) return NaN;
  return /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i.test(text) ? Number(text) : undefined;
}
