import type { Codes, Column, RowGroup } from '@signaldb/columns';
import type { TextValues } from '@signaldb/query-kit';
import { textOfJson, textOfValue } from '@signaldb/query-kit/label-values';
import { cached } from './cached.ts';

/** The line of row r is the value `codes[r]`. Code 0 is an empty line, and other codes may be empty too. */
export interface Lines {
  readonly codes: Codes;
  readonly values: TextValues;
  /** Whether it is known that each row has the next code, and each value follows the previous one in the bytes. */
  readonly isInOrder?: boolean;
}

/** The lines of the rows. A body that isn't a string is converted. */
export async function readLines(rows: RowGroup, signal?: AbortSignal): Promise<Lines> {
  const isText = (path: string) => rows.leaves.get(path) === 'text';
  if (isText('body') && !isText('body_value')) return (await rows.read(['body'], signal)).get('body') as Lines;
  return cached(rows, 'lines', async () => {
    const columns = await rows.read(['body', 'body_value'].filter(isText), signal);
    return joinBodies(rows.rows, columns.get('body'), columns.get('body_value'));
  });
}

function joinBodies(rows: number, texts: Column | undefined, others: Column | undefined) {
  const own = texts?.values.kind === 'text' ? texts.values : undefined;
  const base = own?.count ?? 0;
  const count = base + (others?.values.count ?? 0);
  const [starts, ends, codes] = [new Uint32Array(count + 1), new Uint32Array(count + 1), new Uint32Array(rows)];
  const parts: Buffer[] = [];
  if (texts && own) {
    starts.set(own.starts.subarray(0, base + 1));
    ends.set(own.ends.subarray(0, base + 1));
    codes.set(texts.codes);
    parts.push(own.bytes);
  }
  let size = own?.bytes.length ?? 0;
  for (let row = 0; others && row < rows; row++) {
    const code = others.codes[row]!;
    if (code === 0) continue;
    codes[row] = base + code;
    if (ends[base + code] !== 0) continue;
    const line = Buffer.from(textOfJson(textOfValue(others.values, code)));
    parts.push(line);
    starts[base + code] = size;
    size += line.length;
    ends[base + code] = size;
  }
  const values = { kind: 'text', count, bytes: Buffer.concat(parts, size), starts, ends } as const;
  return { value: { values, codes }, bytes: size + 8 * count + codes.byteLength };
}
