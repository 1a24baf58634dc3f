// A body that isn't a string is stored in OTLP's JSON. Searches see it as stored, with its keys and values decoded, or as
// plain JSON.
import type { FilterBuilder } from './bloom-filter.ts';
import { addTextKeys, type TextKeys } from './keys.ts';

/** Whether decoding can give a text that the stored one doesn't have. */
const isEncoded = /\\|"(?:bytes|double)Value"|"intValue":[^"]/;
/** A key or a plain value. */
const field = /"(key|\w+Value)":\s*("[^"\\]*(?:\\.[^"\\]*)*"|[-\d][^,}]*)/gs;
/** What plain JSON shows for an empty value. */
const emptyValue = Buffer.from('null');

type BlockKeys = TextKeys & { readonly words: FilterBuilder; readonly ids: FilterBuilder };

/** Adds the keys of a value of the column `body_value`. */
export function addStructuredKeys(keys: BlockKeys, bytes: Buffer, start: number, end: number): void {
  addTextKeys(keys, bytes, start, end);
  addKeys(keys, emptyValue);
  const json = bytes.toString('utf8', start, end);
  if (!isEncoded.test(json)) return;
  try {
    for (const [, name = '', value = ''] of json.matchAll(field)) {
      if (value.startsWith('"')) addDecodedKeys(keys, name, value);
      else if (hasSeveralSpellings(value)) keys.ids.addAll();
    }
  } catch {
    // The JSON is invalid, or too long for the expression. What a search would see isn't known.
    keys.words.addAll();
    keys.ids.addAll();
  }
}

const addKeys = (keys: TextKeys, bytes: Buffer): void => addTextKeys(keys, bytes, 0, bytes.length);

/** Programs differ in how they print such numbers. */
const hasSeveralSpellings = (number: string): boolean => number.includes('e') || String(Number(number)) !== number;

/** Adds the keys of the other forms of a JSON string: without Base64, without escapes, and with the usual escapes. */
function addDecodedKeys(keys: TextKeys, name: string, quoted: string): void {
  if (name === 'bytesValue') addKeys(keys, Buffer.from(JSON.parse(quoted), 'base64'));
  if (!quoted.includes('\\')) return;
  const decoded: string = JSON.parse(quoted);
  addKeys(keys, Buffer.from(decoded));
  const escaped = JSON.stringify(decoded);
  if (escaped !== quoted) addKeys(keys, Buffer.from(escaped));
}
