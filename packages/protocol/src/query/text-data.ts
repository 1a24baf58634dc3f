import { type Data, makeData, Utf8 } from 'apache-arrow';

/** A column of texts. Takes a fraction of the time of apache-arrow's `vectorFromArray`. */
export function textData(texts: readonly (string | undefined)[]): Data<Utf8> {
  const valueOffsets = new Int32Array(texts.length + 1);
  const nullBitmap = new Uint8Array((texts.length + 7) >> 3);
  let nullCount = 0;
  const values = texts.map((text, i) => {
    const bytes = Buffer.from(text ?? '');
    valueOffsets[i + 1] = valueOffsets[i]! + bytes.length;
    if (text === undefined) nullCount++;
    else nullBitmap[i >> 3]! |= 1 << (i & 7);
    return bytes;
  });
  const common = { type: new Utf8(), length: texts.length, valueOffsets, data: Buffer.concat(values) };
  return makeData({ ...common, nullCount, ...(nullCount > 0 && { nullBitmap }) });
}
