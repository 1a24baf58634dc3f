/** Quotes a text for a message. A byte that isn't UTF-8, which the lexer keeps as a lone surrogate, is shown as `\xNN`. */
export function quote(text: string): string {
  return JSON.stringify(text).replace(/\\(?:udc([89a-f][0-9a-f])|.)/g, (all, byte) => (byte ? `\\x${byte}` : all));
}
