// A body that isn't text is stored in OTLP's JSON. Searches see it as stored, with its keys and values decoded, or as
// plain JSON.
import type { FilterBuilder } from './filter.ts';
import { addTextKeys, type TextKeys } from './keys.ts';

/** Whether decoding can give a text that the stored one doesn't have. */
const isEncoded = /\\|"(?:bytes|double)Value"|"intValue":[^"]/;
/** A key or a plain value. */
const field = /"(key|\w+Value)":\s*("[^"\\]*(?:\\.[^"\\]*)*"|[-\d][^,}]*)/gs;
/** What plain JSON shows for an empty value. */
const emptyValue = Buffer.from('null');

/** Adds the keys of a value of the column `body_value`. */
export function addStructuredKeys(
  keys: TextKeys & { readonly words: FilterBuilder; readonly ids: FilterBuilder },
  bytes: Buffer,
  start: number,
  end: number,
): void {
  const add = (text: Buffer) => addTextKeys(keys, text, 0, text.length);
  addTextKeys(keys, bytes, start, end);
  add(emptyValue);
  const json = bytes.toString('utf8', start, end);
  if (!isEncoded.test(json)) return;
  try {
    for (const [, name, value = ''] of json.matchAll(field)) {
      if (!value.startsWith('"')) {
        // Programs differ in how they print such numbers.
        if (value.includes('e') || String(Number(value)) !== value) keys.ids.addAll();
        continue;
      }
      if (name === 'bytesValue') add(Buffer.from(JSON.parse(value), 'base64'));
      if (!value.includes('\\')) continue;
      const decoded: string = JSON.parse(value);
      add(Buffer.from(decoded));
      const escaped = JSON.stringify(decoded);
      if (escaped !== value) add(Buffer.from(escaped));
    }
  } catch {
    // The JSON is invalid, or too long for the expression. What a search would see isn't known.
    keys.words.addAll();
    keys.ids.addAll();
  }
}
