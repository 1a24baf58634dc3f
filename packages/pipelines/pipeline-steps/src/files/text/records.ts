// Divides a file into records, each with the offset at which the next one begins. So reading can stop and continue at
// any record.
import type { Encoding } from './encodings.ts';
import { contentOf } from './file-bytes.ts';

export const recordBytesMax = 4 << 20;

/** A place between two records. */
export interface TextPlace {
  readonly offset: number;
  /** The number of lines before it. */
  readonly line: number;
}

/** A row, a line that can't be one, or a line without data. */
export type Parsed<Row> =
  | { readonly kind: 'row'; readonly row: Row; readonly text: string }
  | { readonly kind: 'bad'; readonly reason: string; readonly text: string }
  | { readonly kind: 'blank'; readonly text: string };

export interface TextRecord<Row> {
  readonly parsed: Parsed<Row>;
  /** Its first line, counted from 1. */
  readonly line: number;
  readonly end: TextPlace;
}

/** Takes one record from the window. Undefined if the window ends before the record does. */
export type RecordParser<Row> = (window: TextWindow) => Parsed<Row> | undefined;

const lineEnd = /\r\n?|\n/g;

/** The part of a file that is in memory. */
export class TextWindow {
  readonly encoding: Encoding;
  raw: string;
  at = 0;
  line = 0;
  /** Whether the file ends with this window, and so does its last line. */
  isLast: boolean;
  /** Set when a line couldn't be decoded. */
  isDamaged = false;

  constructor(encoding: Encoding, raw = '', isLast = false) {
    this.encoding = encoding;
    this.raw = raw;
    this.isLast = isLast;
  }

  /** The next line with its line end. Undefined if the window has no whole line any more. */
  nextLine(): { readonly text: string; readonly end: string } | undefined {
    const { raw, at, isLast } = this;
    lineEnd.lastIndex = at;
    const found = lineEnd.exec(raw);
    const mayGoOn = !found || (found[0] === '\r' && lineEnd.lastIndex === raw.length);
    if (at === raw.length || (mayGoOn && !isLast)) return undefined;
    this.at = found ? lineEnd.lastIndex : raw.length;
    if (found) this.line++;
    return { text: this.decode(raw.slice(at, found?.index)), end: found?.[0] ?? '' };
  }

  decode(raw: string): string {
    const text = this.encoding.decode(raw);
    this.isDamaged ||= text === undefined;
    return text ?? raw.toWellFormed();
  }

  /** Returns a function that goes back to the present place. */
  mark(): () => void {
    const { at, line, isDamaged } = this;
    return () => void Object.assign(this, { at, line, isDamaged });
  }

  /** The next record. Without one, the place stays. */
  next<Row>(parse: RecordParser<Row>): Parsed<Row> | undefined {
    const { at, line } = this;
    this.isDamaged = false;
    const parsed = parse(this);
    if (!parsed) Object.assign(this, { at, line });
    if (!parsed || !this.isDamaged) return parsed;
    return { kind: 'bad', text: parsed.text, reason: `it isn't valid ${this.encoding.name}. Check config.encoding` };
  }
}

export interface TextFile<Row> {
  readonly path: string;
  readonly encoding: Encoding;
  readonly parse: RecordParser<Row>;
}

/**
 * The records from a place on, in groups.
 * @param isFinal whether the file ends at `endOffset`. Otherwise, an unfinished last record is left out
 */
export async function* recordsOf<Row>(
  { path, encoding, parse }: TextFile<Row>,
  from: TextPlace,
  { endOffset, isFinal }: { readonly endOffset: number; readonly isFinal: boolean },
): AsyncGenerator<TextRecord<Row>[]> {
  const window = new TextWindow(encoding);
  window.line = from.line;
  let offset = Math.max(from.offset, encoding.markBytes);
  let rest: Buffer = Buffer.alloc(0);
  /** The beginning of a line that is too long, while its end is searched. */
  let overlong: string | undefined;

  function take(): TextRecord<Row>[] {
    const records: TextRecord<Row>[] = [];
    window.raw = encoding.raw(rest);
    window.at = 0;
    for (;;) {
      const line = window.line + 1;
      const parsed = window.next(overlong === undefined ? parse : endOverlong);
      if (!parsed) break;
      records.push({ parsed, line, end: { offset: offset + window.at * encoding.unitBytes, line: window.line } });
    }
    if ((window.raw.length - window.at) * encoding.unitBytes > recordBytesMax) {
      overlong ??= window.decode(window.raw.slice(window.at, window.at + 1000));
      window.at = window.raw.length - 1;
    }
    rest = rest.subarray(window.at * encoding.unitBytes);
    offset += window.at * encoding.unitBytes;
    return records;
  }

  function endOverlong(): Parsed<Row> | undefined {
    if (!window.nextLine()) return undefined;
    const text = overlong!;
    overlong = undefined;
    return { kind: 'bad', text, reason: `it has more than ${recordBytesMax >> 20} MiB` };
  }

  for await (const chunk of contentOf(path, offset, endOffset)) {
    rest = Buffer.concat([rest, chunk]);
    yield take();
  }
  window.isLast = isFinal;
  if (isFinal) yield take();
}
