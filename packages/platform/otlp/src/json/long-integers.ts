/** JSON numbers of 16 digits or more may be beyond 2^53. Their digits are kept as text, in an array with one element. */
const longInteger = /^-?[1-9]\d{15,}$/;

const [quote, backslash] = [0x22, 0x5c];
const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;
/** One of `+ - . E e` or a digit. */
const isInNumber = (code: number): boolean =>
  isDigit(code) || code === 0x2b || code === 0x2d || code === 0x2e || code === 0x45 || code === 0x65;

const longDigits = 16;
const beforeValue = /[[:,\s]/;

/** Whether a JSON text has that many digits at a place where a value may begin. It looks only at every 16th character, and around digits. */
export function mayHaveLongInteger(json: string): boolean {
  for (let at = longDigits; at < json.length; at += longDigits) {
    if (!isDigit(json.charCodeAt(at))) continue;
    let start = at;
    while (start > 0 && isDigit(json.charCodeAt(start - 1))) start--;
    while (at + 1 < json.length && isDigit(json.charCodeAt(at + 1))) at++;
    if (at + 1 - start < longDigits) continue;
    const before = json.charAt(json[start - 1] === '-' ? start - 2 : start - 1);
    if (before !== '"' && beforeValue.test(before)) return true;
  }
  return false;
}

/**
 * Replaces each long integer of a JSON text by `["<digits>"]`. `JSON.parse` could pass the digits of all numbers to a
 * function, but then it takes 30 times as long.
 */
export function keepLongIntegers(json: string): string {
  let kept = '';
  let copied = 0;
  for (let at = 0; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === quote) at = textEnd(json, at);
    else if (code === 0x2d || isDigit(code)) {
      const start = at;
      while (isInNumber(json.charCodeAt(at + 1))) at++;
      const number = at - start < 15 ? '' : json.slice(start, at + 1);
      if (!longInteger.test(number)) continue;
      kept += `${json.slice(copied, start)}["${number}"]`;
      copied = at + 1;
    }
  }
  return kept + json.slice(copied);
}

/** The position of the quote that ends a text. */
export function textEnd(json: string, start: number): number {
  let at = start + 1;
  for (; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === backslash) at++;
    else if (code === quote) break;
  }
  return at;
}

/** The digits of an integer that `keepLongIntegers` has replaced. Undefined for any other value. */
export function longIntegerOf(value: unknown): string | undefined {
  const digits = Array.isArray(value) && value.length === 1 ? value[0] : undefined;
  return typeof digits === 'string' && longInteger.test(digits) ? digits : undefined;
}
