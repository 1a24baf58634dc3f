/**
 * Encodes a status message for `grpc-message`: UTF-8, with everything except printable ASCII percent-encoded. `%` is
 * encoded too, and so are spaces at both ends, which HTTP/2 doesn't allow there. Lone surrogates become U+FFFD. The
 * result is cut after a complete character if it would exceed `lengthMax`. Specification: PROTOCOL-HTTP2.md,
 * Status-Message.
 */
export function percentEncode(message: string, lengthMax = Number.POSITIVE_INFINITY): string {
  if (message.length <= lengthMax && /^(?! )[\x20-\x24\x26-\x7e]*(?<! )$/.test(message)) return message;
  let encoded = '';
  let left = lengthMax;
  for (const character of message.slice(0, lengthMax)) {
    const isPlain = character > ' ' && character <= '~' && character !== '%';
    const text = isPlain || character === ' ' ? character : escaped(character.toWellFormed());
    left -= text.length;
    if (left < 0) break;
    encoded += text;
  }
  return encoded.replace(/^ /, '%20').replace(/ $/, '%20');
}

function escaped(character: string): string {
  return Buffer.from(character, 'utf8').toString('hex').toUpperCase().replace(/../g, '%$&');
}

/** Decodes a `grpc-message`. Invalid percent-encoding is left as it is. */
export function percentDecode(encoded: string): string {
  if (!encoded.includes('%')) return encoded;
  const bytes = encoded.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(bytes, 'latin1').toString('utf8');
}
