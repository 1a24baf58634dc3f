export interface SqlAnswer {
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** Whether there are more rows. */
  readonly isCut: boolean;
}

/** Numbers that JavaScript would round stay texts. */
const exactly = (_key: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number' && (context?.source?.length ?? 0) > 15 && String(value) !== context?.source
    ? context?.source
    : value;

/** Reads the JSON of `/api/sql` up to a limit, and stops the query there. */
export async function readSqlAnswer(
  chunks: AsyncIterable<string> | Iterable<string>,
  limits: { readonly rowsMax: number; readonly charsMax: number },
): Promise<SqlAnswer> {
  let text = '';
  let [depth, lists, rows] = [0, 0, 0];
  let [isInString, isEscaped] = [false, false];
  for await (const chunk of chunks) {
    for (let i = 0; i < chunk.length; i++) {
      const char = chunk[i];
      if (isEscaped) isEscaped = false;
      else if (char === '"') isInString = !isInString;
      else if (isInString) isEscaped = char === '\\';
      else if (char === '}' || char === ']') depth--;
      else if (char === '{' || char === '[') lists += ++depth === 2 ? 1 : 0;
      // The second list has the rows, and this comma is between two of them.
      else if (
        char === ',' &&
        depth === 2 &&
        lists === 2 &&
        (++rows >= limits.rowsMax || text.length + i > limits.charsMax)
      )
        return { ...JSON.parse(`${text}${chunk.slice(0, i)}]}`, exactly), isCut: true };
    }
    text += chunk;
  }
  return { ...JSON.parse(text, exactly), isCut: false };
}

export const isNumeric = (type: string): boolean => /^(Int\d|Uint|Float|Decimal)/.test(type);

export const cellText = (value: unknown): string =>
  typeof value === 'object' ? (value === null ? 'NULL' : JSON.stringify(value)) : String(value);
