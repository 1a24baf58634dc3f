// The string literals of Go (https://go.dev/ref/spec#String_literals), which the query languages and Loki's labels use.

const escapes = /((?:\\x[\da-fA-F]{2}|\\[0-3][0-7]{2})+)|\\(?:u([\da-fA-F]{4})|U([\da-fA-F]{8})|(.?))/gs;
const controls: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decodeBytes(text: string): string {
  const codes = text.slice(1).split('\\');
  const bytes = codes.map((code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`));
  try {
    return utf8.decode(Uint8Array.from(bytes));
  } catch {
    return bytes.map((byte) => String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte)).join('');
  }
}

/** Resolves the escape sequences between quotes. Bytes such as `\xff` that aren't UTF-8 become lone surrogates. */
export function unescapeString(
  body: string,
  quote: string,
  onInvalid: (sequence: string, at: number) => string,
): string {
  return body.replace(escapes, (all, bytes, short, long, letter, at) => {
    if (bytes) return decodeBytes(bytes);
    if (letter === quote || letter === '\\') return letter;
    if (letter in controls) return controls[letter]!;
    const code = Number.parseInt(short ?? long, 16);
    return code < 0xd800 || (code > 0xdfff && code <= 0x10ffff) ? String.fromCodePoint(code) : onInvalid(all, at);
  });
}
