// Go's `Sprintf` (https://pkg.go.dev/fmt), for the types that templates have.
import { formatGeneral } from '@signaldb/promql/vector';
import { quote } from '../values/quote.ts';
import { Time } from './time.ts';
import { type Context, entriesOf, Integer, show, typeOf, type Value } from './value.ts';

interface Directive {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly verb: string;
}

function padded(text: string, { flags, width }: Directive, sign = ''): string {
  const missing = width === 0 ? 0 : Math.max(0, width - [...text].length - sign.length);
  if (flags.includes('-')) return sign + text + ' '.repeat(missing);
  return flags.includes('0') ? sign + '0'.repeat(missing) + text : ' '.repeat(missing) + sign + text;
}

const signOf = (isNegative: boolean, flags: string): string =>
  isNegative ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';

function formatText(text: string, directive: Directive): string | undefined {
  const { verb, precision, flags } = directive;
  const cut = precision === undefined ? text : [...text].slice(0, precision).join('');
  if (verb === 'q' || (verb === 'v' && flags.includes('#'))) return padded(quote(cut), directive);
  if (verb === 's' || verb === 'v') return padded(cut, directive);
  if (verb !== 'x' && verb !== 'X') return undefined;
  const hex = Buffer.from(text)
    .subarray(0, precision)
    .toString('hex')
    .replace(/..(?!$)/g, flags.includes(' ') ? '$& ' : '$&');
  return padded(verb === 'X' ? hex.toUpperCase() : hex, directive);
}

const bases: Readonly<Record<string, readonly [number, string]>> = {
  d: [10, ''],
  v: [10, ''],
  b: [2, '0b'],
  o: [8, '0'],
  x: [16, '0x'],
  X: [16, '0x'],
};

function formatInteger(value: bigint, directive: Directive): string | undefined {
  const { verb, precision, flags } = directive;
  const character = () => String.fromCodePoint(value >= 0n && value <= 0x10ffffn ? Number(value) : 0xfffd);
  if (verb === 'c') return padded(character(), directive);
  if (verb === 'q') return padded(`'${quote(character()).slice(1, -1)}'`, directive);
  if (verb === 'U') return padded(`U+${value.toString(16).toUpperCase().padStart(4, '0')}`, directive);
  const [base, prefix] = bases[verb] ?? [];
  if (base === undefined) return undefined;
  const digits =
    (flags.includes('#') ? prefix : '') + (value < 0n ? -value : value).toString(base).padStart(precision ?? 0, '0');
  const padding = precision === undefined ? directive : { ...directive, flags: flags.replaceAll('0', '') };
  return padded(verb === 'X' ? digits.toUpperCase() : digits, padding, signOf(value < 0n, flags));
}

/** Go rounds an exact half to the even digit, but `toFixed` rounds it up. */
function fixed(size: number, digits: number): string {
  if (size >= 1e21) return `${BigInt(size)}${digits > 0 ? '.' : ''}${'0'.repeat(digits)}`;
  const exact = size.toFixed(100);
  const end = exact.length - 100 + digits;
  const kept = exact.slice(0, end).replace(/\.$/, '');
  return /^50*$/.test(exact.slice(end)) && Number(kept.at(-1)) % 2 === 0 ? kept : size.toFixed(digits);
}

const exponential = (size: number, digits: number): string =>
  size.toExponential(digits).replace(/(?<=e[-+])\d$/, '0$&');

function general(size: number, precision: number | undefined): string {
  if (precision === undefined) return formatGeneral(size);
  const digits = Math.max(precision, 1);
  const [mantissa, power] = exponential(size, digits - 1).split('e') as [string, string];
  const trimmed = (text: string) => (text.includes('.') ? text.replace(/\.?0*$/, '') : text);
  const exponent = Number(power);
  return exponent < -4 || exponent >= digits
    ? `${trimmed(mantissa)}e${power}`
    : trimmed(fixed(size, digits - 1 - exponent));
}

function formatFloat(value: number, directive: Directive): string | undefined {
  const { verb, flags } = directive;
  if (!'eEfFgGv'.includes(verb)) return undefined;
  if (!Number.isFinite(value)) return padded(formatGeneral(value), { ...directive, flags: flags.replaceAll('0', '') });
  const precision = directive.precision === undefined ? undefined : Math.min(directive.precision, 90);
  const [size, kind] = [Math.abs(value), verb.toLowerCase()];
  const text =
    kind === 'f'
      ? fixed(size, precision ?? 6)
      : kind === 'e'
        ? exponential(size, precision ?? 6)
        : general(size, precision);
  return padded(kind === verb ? text : text.toUpperCase(), directive, signOf(value < 0 || Object.is(value, -0), flags));
}

function formatValue(context: Context, value: Value, directive: Directive): string {
  const { verb } = directive;
  if (verb === 'T') return padded(typeOf(value), directive);
  if (value === null || value === undefined) return verb === 'v' ? padded('<nil>', directive) : `%!${verb}(<nil>)`;
  let length = 0;
  const inner = (item: Value) => {
    const text = item === null ? '<nil>' : formatValue(context, item, directive);
    length += text.length;
    context.check(length);
    return text;
  };
  if (Array.isArray(value)) return `[${value.map(inner).join(' ')}]`;
  const entries = entriesOf(value);
  if (entries) return `map[${entries.map(([key, item]) => `${inner(key)}:${inner(item)}`).join(' ')}]`;
  return (
    formatScalar(value, directive) ?? `%!${verb}(${typeOf(value)}=${formatScalar(value, { ...directive, verb: 'v' })})`
  );
}

function formatScalar(value: Value, directive: Directive): string | undefined {
  const { verb } = directive;
  if (typeof value === 'number') return formatFloat(value, directive);
  if (typeof value === 'boolean') return verb === 't' || verb === 'v' ? padded(String(value), directive) : undefined;
  const isText =
    value instanceof Time || !(value instanceof Integer) || (value.type.startsWith('time.') && 'svq'.includes(verb));
  return isText ? formatText(show(value), directive) : formatInteger(value.value, directive);
}

const directives = /%([-+# 0]*)(?:\[(\d+)\])?(\*|\d*)(?:\.(\*|\d*))?(?:\[(\d+)\])?(.?)/gsu;

/** Formats values. A wrong or missing value is described in the text, as in `%!d(string=x)`. */
export function printf(context: Context, format: string, values: readonly Value[]): string {
  let next = 0;
  let isReordered = false;
  let length = 0;
  const sizeOf = (text: string): number => {
    const value = text === '*' ? values[next++] : undefined;
    return value instanceof Integer ? Number(value.value) : Number(text) || 0;
  };
  const text = format.replace(
    directives,
    (_, flags: string, early?: string, widthText = '', precisionText?: string, late?: string, verb = '') => {
      if (verb === '' || verb === '%') return verb || '%!(NOVERB)';
      const position = early ?? late;
      if (position !== undefined) [next, isReordered] = [Number(position) - 1, true];
      const width = sizeOf(widthText);
      const precision = precisionText === undefined ? undefined : Math.max(0, sizeOf(precisionText));
      if (next < 0 || next >= values.length) return `%!${verb}(${position === undefined ? 'MISSING' : 'BADINDEX'})`;
      context.check(length + Math.abs(width) + (precision ?? 0));
      const part = formatValue(context, values[next++], {
        // Each element of a list looks at the flags, which a format may repeat any number of times.
        flags: (flags.length > 5 ? [...new Set(flags)].join('') : flags) + (width < 0 ? '-' : ''),
        width: Math.abs(width),
        precision,
        verb,
      });
      length += part.length;
      return part;
    },
  );
  if (isReordered || next >= values.length) return text;
  const extra = values
    .slice(next)
    .map((value) => (value === null || value === undefined ? '<nil>' : `${typeOf(value)}=${show(value)}`));
  return `${text}%!(EXTRA ${extra.join(', ')})`;
}
