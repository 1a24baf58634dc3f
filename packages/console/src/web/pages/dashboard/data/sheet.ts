// A panel's frames as one table, and that table as CSV.
import type { DataFrame, Field } from '@grafana/data';

/** Each row has its cells at the indexes of their columns. A missing cell is undefined. */
export interface Sheet {
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: readonly (readonly unknown[])[];
}

const columnOf = ({ state, name, type }: Field) => ({ name: state?.displayName ?? name, type: String(type) });

const isSeries = ({ fields: [time, ...others], length }: DataFrame): boolean =>
  time?.type === 'time' && others.every(({ type }) => type === 'number') && new Set(time.values).size === length;

function joinedByTime(frames: readonly DataFrame[]): Sheet {
  const columns = [{ name: 'Time', type: 'time' }];
  const rows = new Map<number, unknown[]>();
  for (const {
    fields: [time, ...others],
  } of frames)
    for (const field of others) {
      const index = columns.push(columnOf(field)) - 1;
      for (const [i, ms] of time!.values.entries()) {
        if (!rows.has(ms)) rows.set(ms, [ms]);
        rows.get(ms)![index] = field.values[i];
      }
    }
  return { columns, rows: [...rows].sort(([a], [b]) => a - b).map(([, row]) => row) };
}

/** Series stand side by side, with a row for each time. Other frames follow each other, and share equal columns. */
export function sheetOf(frames: readonly DataFrame[]): Sheet {
  if (frames.every(isSeries)) return joinedByTime(frames);
  const columns: Sheet['columns'][number][] = [];
  const rows = frames.flatMap(({ fields, length }) => {
    const own = Array.from({ length }, (): unknown[] => []);
    const taken = new Set<number>();
    for (const field of fields) {
      const column = columnOf(field);
      const known = columns.findIndex(
        ({ name, type }, i) => name === column.name && type === column.type && !taken.has(i),
      );
      const index = known < 0 ? columns.push(column) - 1 : known;
      taken.add(index);
      // A cell with a trend is a frame, whose `value` stands for it.
      for (const [i, row] of own.entries())
        row[index] = field.type === 'frame' ? field.values[i]?.value : field.values[i];
    }
    return own;
  });
  return { columns, rows };
}

/** A cell without a unit or rounding. Times are in UTC. */
export function plainText(value: unknown, type: string): string {
  if (value === null || value === undefined) return '';
  if (type === 'time' && typeof value === 'number') return new Date(value).toJSON() ?? String(value);
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Spreadsheets would run text that begins like a formula, even in quotes. An apostrophe before it prevents that. */
const quoted = (text: string): string =>
  `"${/^(\s*[=+\-@＝＋－＠]|[\t\r\n])/.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`;

function csvCell(value: unknown, type: string): string {
  const text = plainText(value, type);
  // Numbers that JavaScript would round are strings.
  const isNumber = typeof value === 'number' || (type === 'number' && /^-?[\d.]+$/.test(text));
  return isNumber || text === '' ? text : quoted(text);
}

/** RFC 4180, with the byte order mark by which Excel recognises UTF-8. */
export function csvOf({ columns, rows }: Sheet): string {
  const lines = rows.map((row) => columns.map(({ type }, i) => csvCell(row[i], type)).join());
  return `\ufeff${[columns.map(({ name }) => quoted(name)).join(), ...lines].join('\r\n')}\r\n`;
}
