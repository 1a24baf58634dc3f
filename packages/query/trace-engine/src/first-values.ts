import type { Values } from '@signaldb/columns';
import { firstBytes, type TextValues, viewOf } from '@signaldb/query-kit';
import { compareText } from '@signaldb/traceql';

interface TypedText {
  readonly type: string;
  readonly text: string;
}

/** At least this many values are collected beyond the limit before the last ones are forgotten. */
const spareMin = 1000;

const compare = (a: TypedText, b: TypedText): number => compareText(a.text, b.text) || compareText(a.type, b.type);

/** V8 compares strings several times faster, but by UTF-16 code units. That order differs only for these characters. */
const highCharacter = /[\ud800-\uffff]/;
const compareUnits = (a: TypedText, b: TypedText): number =>
  a.text < b.text ? -1 : a.text === b.text ? compareText(a.type, b.type) : 1;

/** Collects the first different values, ordered as texts. Millions of spans may each have a value of their own. */
export class FirstValues<V extends TypedText> {
  readonly #limit: number;
  readonly #bytesMax: number;
  readonly #list: V[] = [];
  /** The same by their text. */
  readonly #values = new Map<string, V[]>();
  #compare = compareUnits;
  #last: V | undefined;
  /** The length of all texts in the list. */
  #length = 0;

  /** The result ends with the value with which the texts reach `bytesMax` in UTF-8. */
  constructor(limit: number, bytesMax = Number.POSITIVE_INFINITY) {
    this.#limit = limit;
    this.#bytesMax = bytesMax;
  }

  /** Values after this one aren't among the first. Undefined while there are few. */
  get last(): V | undefined {
    return this.#last;
  }

  /** The number of values in memory. */
  get size(): number {
    return this.#list.length;
  }

  /** Whether adding a value would change nothing. */
  covers(value: V): boolean {
    const isKnown = this.#values.get(value.text)?.some(({ type }) => type === value.type);
    return isKnown || (this.#last !== undefined && compare(value, this.#last) > 0);
  }

  add(value: V): void {
    const { text, type } = value;
    const known = this.#values.get(text);
    if (known?.some((other) => other.type === type)) return;
    if (highCharacter.test(text)) this.#compare = compare;
    if (this.#last !== undefined && this.#compare(value, this.#last) > 0) return;
    if (known) known.push(value);
    else this.#values.set(text, [value]);
    this.#length += text.length;
    if (this.#list.push(value) < 2 * this.#limit + spareMin && this.#length < 2 * this.#bytesMax) return;
    for (const later of this.#list.splice(this.sorted().length)) {
      this.#length -= later.text.length;
      if (later.text !== this.#list.at(-1)?.text) this.#values.delete(later.text);
    }
    this.#last = this.#list.at(-1);
  }

  /** Returns the first values in sorted order, up to the limits on their number and size. */
  sorted(): readonly V[] {
    return firstBytes(this.#list.sort(this.#compare).slice(0, this.#limit), ({ text }) => text, this.#bytesMax);
  }
}

const [quote, backslash] = [0x22, 0x5c];

/**
 * Returns a test that is true only for values whose text follows `last`, also if both are quoted as in JSON. It creates no
 * string, and may be false for some that do follow.
 */
export function followsTest(values: Values, last: string): (code: number) => boolean {
  if (values.kind === 'text') {
    return textFollows(values, last);
  }
  if (values.kind === 'bool' || !/^(-.*|0|0\.\d+|[1-9]\d*(\.\d+)?)$/.test(last)) return () => false;
  // The margin is for integers that are rounded as doubles.
  const leading = /^[1-9]/.test(last)
    ? Number(`${last[0]}.${last.slice(1).split('.')[0]}`)
    : Math.max(0, Number(last) || 0);
  const bound = leading * (1 + 1e-12);
  if (values.kind === 'double') return (code) => leadingDigits(values.doubles[code]!) > bound;
  const { words } = values;
  return (code) => leadingDigits(words[2 * code + 1]! * 2 ** 32 + (words[2 * code]! >>> 0)) > bound;
}

/** Like `followsTest`. The last `ignored` bytes of each text don't count, and the others may have JSON's escapes. */
export function textFollows({ bytes, starts, ends }: TextValues, last: string, ignored = 0): (code: number) => boolean {
  const bound = Buffer.from(last);
  const [view, boundView] = [viewOf(bytes), viewOf(bound)];
  const plainEnd = bound.includes(backslash) ? bound.indexOf(backslash) : bound.length;
  return (code) => {
    const start = starts[code]!;
    const length = ends[code]! - ignored - start;
    const sharedMax = Math.min(length, plainEnd);
    let i = 0;
    while (i + 4 <= sharedMax && view.getInt32(start + i, true) === boundView.getInt32(i, true)) i += 4;
    while (i < sharedMax && bytes[start + i] === bound[i]) i++;
    if (i >= length || bytes[start + i] === backslash) return false;
    if (i === bound.length) return bytes[start + i]! > quote;
    const other = bound[i]!;
    return bytes[start + i]! > other && other >= 0x20 && other !== quote && other !== backslash;
  };
}

const powersOfTen = Float64Array.from({ length: 22 }, (_, i) => Number(`1e${i}`));

/** A number that grows with the order of the text: 1.23 for 123 and 123.4. NaN if the text has a sign or an exponent. */
function leadingDigits(number: number): number {
  if (!(number < 1e21 && (number >= 1e-6 || number === 0))) return Number.NaN;
  if (number < 1) return number;
  let exponent = 0;
  while (number >= powersOfTen[exponent + 1]!) exponent++;
  return Math.floor(number) / powersOfTen[exponent]!;
}
