// Comparisons of numbers as regular expressions. LogQL can join these with other tests of a line by `or`, and needs no
// parser for them.
import type { Comparison } from './search-syntax.ts';

const fraction = String.raw`(\.\d+)?`;
const anyNumber = String.raw`\d+${fraction}`;

/** For each position, the digits before it and a greater or smaller digit in its place. */
function differing(digits: string, isGreater: boolean, rest: (length: number) => string): string[] {
  return [...digits].flatMap((digit, i) => {
    const [low, high] = isGreater ? [Number(digit) + 1, 9] : [0, Number(digit) - 1];
    return low > high ? [] : `${digits.slice(0, i)}[${low}-${high}]${rest(digits.length - i - 1)}`;
  });
}

/** The alternatives for numbers without a sign that are greater or smaller than `whole.part`. */
function beyond(whole: string, part: string, isGreater: boolean): string[] {
  const sameLength = differing(whole, isGreater, (length) => String.raw`\d{${length}}${fraction}`);
  const sameWhole = differing(part, isGreater, () => String.raw`\d*`).map((digits) => String.raw`${whole}\.${digits}`);
  const longer = [String.raw`[1-9]\d{${whole.length},}${fraction}`, String.raw`${whole}\.${part}0*[1-9]\d*`];
  const shorter = [
    ...(whole.length > 1 ? [String.raw`\d{1,${whole.length - 1}}${fraction}`] : []),
    ...[...part].map((_, i) => (i === 0 ? whole : String.raw`${whole}\.${part.slice(0, i)}`)),
  ];
  return [...sameLength, ...sameWhole, ...(isGreater ? longer : shorter)];
}

/** Matches the decimal numbers for which a comparison holds. Undefined if `constant` is no decimal number. */
export function numberPattern(operator: Comparison, constant: string): string | undefined {
  const match = /^(-?)(?=\.?\d)0*(\d{0,20})(?:\.(\d{1,20}?)0*)?$/.exec(constant);
  if (!match) return undefined;
  const [whole, part] = [match[2] || '0', (match[3] ?? '').replace(/^0$/, '')];
  const isGreater = operator[0] === '>';
  const isZero = whole === '0' && part === '';
  // Zero counts as negative for `<`, so that the numbers beyond it have its sign.
  const isNegative = isZero ? !isGreater : match[1] === '-';
  const [sign, otherSign] = isNegative ? ['-', ''] : ['', '-'];
  const isOutwards = isGreater !== isNegative;
  const equal = part ? String.raw`${whole}\.${part}0*` : String.raw`${whole}(\.0+)?`;
  const alternatives = [
    ...beyond(whole, part, isOutwards).map((digits) => `${sign}0*${digits}`),
    ...(operator.endsWith('=') ? [`${isZero ? '-?' : sign}0*${equal}`] : []),
    ...(isOutwards ? [] : [otherSign + anyNumber]),
  ];
  return `(${alternatives.join('|')})`;
}
