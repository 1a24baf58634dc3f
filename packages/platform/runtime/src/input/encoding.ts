/** Cyrillic, Greek and Asian encodings have many bytes beyond ASCII in a row. Western text has few, apart from `€€€€`. */
const otherScript = /([\x80-\xff])(?!\1{3})(?<!\xa0)[\x80-\x9f\xa1-\xff]{3}/;

/**
 * The encoding of a text without a byte order mark, which may be cut anywhere. Undefined if it is neither of the two.
 * UTF-8 may have damaged bytes, as long as they are no more than its other characters beyond ASCII.
 */
export function guessEncoding(bytes: Buffer): 'utf-8' | 'windows-1252' | undefined {
  const beyondAscii = new TextDecoder().decode(bytes, { stream: true }).replace(/[\0-\x7f]+/g, '');
  const valid = beyondAscii.replaceAll('\ufffd', '').length;
  if (valid > 0 && 2 * valid >= beyondAscii.length) return 'utf-8';
  return otherScript.test(bytes.toString('latin1')) ? undefined : 'windows-1252';
}
