// String literals of Go (https://go.dev/ref/spec#String_literals), which queries and templates use.

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
};
const letters = new Map(Object.entries(escapes).map(([letter, character]) => [character, letter]));

/** Writes a text in double quotes. Characters that can't be printed are escaped. */
export function quote(text: string): string {
  const escaped = text.replace(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, (character) => {
    const code = character.codePointAt(0)!;
    const [letter, digits] = code < 0x80 ? ['x', 2] : code < 0x10000 ? ['u', 4] : ['U', 8];
    return `\\${letters.get(character) ?? letter + code.toString(16).padStart(digits, '0')}`;
  });
  return `"${escaped}"`;
}

const parts = /[^\\\n]+|\\(?:x[\da-fA-F]{2}|[0-3][0-7]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|.)|./gs;

/** Returns the text of a literal, given with its quotes. Returns `undefined` if it has an invalid escape. */
export function unquote(literal: string): string | undefined {
  const inner = literal.slice(1, -1);
  if (literal[0] === '`') return inner.replaceAll('\r', '');
  const bytes: Buffer[] = [];
  for (const [part] of inner.matchAll(parts)) {
    const decoded = part[0] === '\\' ? decodeEscape(part, literal[0]!) : Buffer.from(part);
    if (decoded === undefined || part === '\n') return undefined;
    bytes.push(decoded);
  }
  return Buffer.concat(bytes).toString();
}

function decodeEscape(sequence: string, delimiter: string): Buffer | undefined {
  const letter = sequence[1] ?? '';
  if (letter === '"' || letter === "'") return letter === delimiter ? Buffer.from(letter) : undefined;
  if (sequence.length <= 2) return letter in escapes ? Buffer.from(escapes[letter]!) : undefined;
  if (letter <= '3') return Buffer.of(Number.parseInt(sequence.slice(1), 8));
  const code = Number.parseInt(sequence.slice(2), 16);
  if (letter === 'x') return Buffer.of(code);
  return code > 0x10ffff || (code >= 0xd800 && code < 0xe000) ? undefined : Buffer.from(String.fromCodePoint(code));
}
