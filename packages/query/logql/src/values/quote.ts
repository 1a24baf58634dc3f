// String literals of Go (https://go.dev/ref/spec#String_literals), which queries and templates use.
import { unescapeString } from '@signaldb/query-kit/syntax';

const letters = new Map([...'\x07\b\f\n\r\t\v\\"'].map((character, i) => [character, 'abfnrtv\\"'[i]]));

/** Writes a text in double quotes. Characters that can't be printed are escaped. */
export function quote(text: string): string {
  const escaped = text.replace(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, (character) => {
    const code = character.codePointAt(0)!;
    const [letter, digits] = code < 0x80 ? ['x', 2] : code < 0x10000 ? ['u', 4] : ['U', 8];
    return `\\${letters.get(character) ?? letter + code.toString(16).padStart(digits, '0')}`;
  });
  return `"${escaped}"`;
}

/** Returns the value of a literal, given with its quotes. Returns `undefined` if it has an invalid escape. */
export function unquote(literal: string): string | undefined {
  const body = literal.slice(1, -1);
  if (literal[0] === '`') return body.replaceAll('\r', '');
  let isValid = !body.includes('\n');
  const value = unescapeString(body, literal[0]!, () => {
    isValid = false;
    return '';
  });
  return isValid ? value.toWellFormed() : undefined;
}
