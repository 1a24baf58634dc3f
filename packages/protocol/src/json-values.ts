const [quote, backslash, comma, bracket, brace] = [0x22, 0x5c, 0x2c, 0x5b, 0x7b];

/**
 * Whether JSON has more than `max` commas and opening brackets outside of its strings. Check this before `JSON.parse`,
 * which takes about 70 bytes of memory for each bracket, also if the text turns out to be invalid.
 */
export function hasMoreValues(json: Uint8Array, max: number): boolean {
  if (json.length <= max) return false;
  let values = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === quote) isInString = !isInString;
    else if (isInString) at += byte === backslash ? 1 : 0;
    else if ((byte === comma || byte === bracket || byte === brace) && ++values > max) return true;
  }
  return false;
}
