// The line that passes through a pipeline. One object serves for all lines of a query, so a line allocates almost nothing.
import { detached } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { LabelMap } from '../template/value.ts';
import { ByteCache } from './byte-cache.ts';

/** Where a label comes from. */
export type LabelKind = 'stream' | 'metadata' | 'parsed';

/** A name, and its value in the current line. */
export class Label {
  readonly name: string;
  /** Whether the query may use the value. */
  readonly isWanted: boolean;
  /** Whether it is one of the labels after which parsers stop. */
  readonly isAwaited: boolean;
  value: string | undefined = undefined;
  kind: LabelKind = 'parsed';
  /** Whether the line was stored with a stream label of this name. Dropping the label doesn't change that. */
  isOfStream = false;
  /** Whether a parser or a format has set it. */
  isExtracted = false;
  isListed = false;
  /** The label with the suffix `_extracted`. */
  twin: Label | undefined = undefined;

  constructor(name: string, isWanted: boolean, isAwaited: boolean) {
    this.name = name;
    this.isWanted = isWanted;
    this.isAwaited = isAwaited;
  }
}

/** A key in a line, with the label that it becomes. */
export interface Key {
  readonly id: number;
  /** Undefined if the query doesn't use it. */
  readonly label: Label | undefined;
  readonly name: string;
  /** Whether the query may use keys that are nested in it. */
  readonly isPrefix: boolean;
}

export interface LineOptions {
  /** The labels that the query uses. Parsers skip the others. Undefined for all. */
  readonly wanted?: ReadonlySet<string> | undefined;
  /** Parsers stop when all of these are extracted, and so don't notice later faults of the line. */
  readonly awaited?: ReadonlySet<string> | undefined;
  /** The time of the current line. */
  readonly timeNs: () => bigint;
  /** The result of the template function `now`. */
  readonly nowNs: bigint;
}

/** Lines can have ever new keys. Above this number, those of earlier lines are forgotten. */
const labelsMax = 10_000;
/** Nested keys repeat their prefix, so without a limit their names could be far longer than the line. */
const nameLengthMax = 1024;
/** The work for one line, in characters that templates read or write and that labels get. A longer line allows more. */
const workMin = 1 << 20;
const workPerByte = 32;
/** Results and caches keep the strings of a line. If it has longer strings than this, they get copies. */
const sharedLengthMax = 2048;
const noBytes = Buffer.alloc(0);

/** Makes a key a valid name: other characters become `_`, and a first digit gets one before it. */
export function nameOf(key: string, prefix: string): string {
  const name = key.trim().replace(/\W/gu, '_');
  if (prefix === '') return /^\d/.test(name) ? `_${name}` : name;
  return name === '' ? prefix : `${prefix}_${name}`;
}

const FIRST = 1;
const LAST = 2;

/** For each byte, whether the key of a wanted label can have it first or last. Only letters stay as they are in a name. */
function endsOf(wanted: ReadonlySet<string> | undefined): Uint8Array {
  const ends = new Uint8Array(256).fill(FIRST | LAST);
  if (!wanted) return ends;
  ends.fill(0, 0x41, 0x5b).fill(0, 0x61, 0x7b);
  for (const name of wanted) {
    ends[name.charCodeAt(0) & 0xff]! |= FIRST;
    ends[name.charCodeAt(name.length - 1) & 0xff]! |= LAST;
  }
  return ends;
}

/** The text and the labels of the current line. */
export class Line extends LabelMap {
  /** The text is `bytes` from `start` to `end`, in UTF-8. */
  bytes: Buffer = noBytes;
  start = 0;
  end = 0;

  /** The number of awaited labels that are still missing. */
  missing = 0;
  /** The labels that have had a value in this line. */
  readonly listed: Label[] = [];
  readonly error: Label;
  readonly errorDetails: Label;
  readonly errorIsKept: Label;
  readonly options: LineOptions;
  #text: string | undefined;
  #viewed: Buffer = noBytes;
  #view: DataView = new DataView(new ArrayBuffer(0));
  readonly #pinned = new Map<string, Label>();
  readonly #others = new Map<string, Label>();
  #keys: ByteCache<Key> | undefined;
  #values: ByteCache<string> | undefined;
  #keyCount = 0;
  #workLeft = 0;
  /** With less work left than this, the line may have long strings. */
  #workLeftIfShort = 0;
  readonly #awaitedCount: number;
  readonly #wantedEnds: Uint8Array;

  constructor(options: LineOptions) {
    super();
    this.options = options;
    this.#awaitedCount = options.awaited?.size ?? 2 ** 30;
    this.#wantedEnds = endsOf(options.wanted);
    this.error = this.pin('__error__');
    this.errorDetails = this.pin('__error_details__');
    this.errorIsKept = this.pin('__preserve_error__');
  }

  /** Begins the next line, without labels. */
  reset(bytes: Buffer, start: number, end: number): void {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    this.#workLeft = workMin + workPerByte * (end - start);
    this.#workLeftIfShort = this.#workLeft - sharedLengthMax + (end - start);
    this.#text = undefined;
    this.missing = this.#awaitedCount;
    for (let label = this.listed.pop(); label !== undefined; label = this.listed.pop()) {
      label.value = undefined;
      label.isOfStream = label.isExtracted = label.isListed = false;
    }
    if (this.#others.size > labelsMax) this.#forget();
  }

  #forget(): void {
    this.#others.clear();
    this.#keys?.clear();
    for (const label of this.#pinned.values()) label.twin = undefined;
  }

  get text(): string {
    this.#text ??= this.bytes.toString('utf8', this.start, this.end);
    return this.#text;
  }

  set text(text: string) {
    this.#text = this.#own(text);
    this.bytes = Buffer.from(text);
    this.start = 0;
    this.end = this.bytes.length;
  }

  /** A short part of a long string must not keep that string in memory. */
  #own(text: string): string {
    return this.#workLeft < this.#workLeftIfShort ? detached(text) : text;
  }

  /** The label of a name. The object is valid until the next line begins. */
  label(name: string): Label {
    let label = this.#pinned.get(name) ?? this.#others.get(name);
    if (label) return label;
    label = new Label(name, this.options.wanted?.has(name) ?? true, this.options.awaited?.has(name) ?? false);
    this.#others.set(name, label);
    return label;
  }

  /** The label of a name. The object is valid for all lines. */
  pin(name: string): Label {
    const label = this.label(name);
    this.#pinned.set(name, label);
    return label;
  }

  get(name: string): string {
    return (this.#pinned.get(name) ?? this.#others.get(name))?.value ?? '';
  }

  all(): Map<string, string> {
    return new Map(this.listed.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value] as const])));
  }

  /** Sets a label that the line was stored with. */
  load(label: Label, value: string, kind: LabelKind): void {
    if (!label.isListed) this.listed.push(label);
    label.isListed = true;
    label.value = value;
    label.kind = kind;
    if (kind === 'stream') label.isOfStream = true;
  }

  /** @throws QueryError if this much more work would exceed the limit for the line */
  check(length: number): void {
    if (length > this.#workLeft)
      throw new QueryError(
        'LIMIT',
        `the pipeline handles more than ${workMin} characters for one line, plus ${workPerByte} for each of its bytes; use fewer loops, labels or repetitions`,
      );
  }

  /** Counts work for the line. */
  spend(length: number): void {
    this.check(length);
    this.#workLeft -= length;
  }

  /** Sets a label, whatever it was before. */
  set(label: Label, value: string): void {
    this.spend(value.length);
    if (label.isAwaited && !label.isExtracted) this.missing--;
    label.isExtracted = true;
    this.load(label, this.#own(value), 'parsed');
  }

  /** The label in which a parser stores a field. It has a suffix if the line has a stored label of the field's name. */
  renamed(label: Label): Label {
    if (!label.isOfStream && (label.kind !== 'metadata' || label.value === undefined)) return label;
    label.twin ??= this.label(`${label.name}_extracted`);
    return label.twin;
  }

  /** As `renamed`, but undefined if the field isn't needed, or has a value already. */
  target(label: Label): Label | undefined {
    const target = this.renamed(label);
    return target.isWanted && !target.isExtracted ? target : undefined;
  }

  /** Stores a field that a parser has found. */
  extract(label: Label, value: string): void {
    const target = this.target(label);
    if (target) this.set(target, value);
  }

  /** Marks the line as one that a stage has failed for. */
  fail(error: string, details: string): void {
    this.load(this.error, error, 'parsed');
    if (details !== '') this.load(this.errorDetails, this.#own(details), 'parsed');
  }

  /** Marks the line as one that a parser has failed for. A metric query that asks for `__error__` accepts such a line. */
  failParser(error: string, details: string): void {
    this.fail(error, details);
    if (this.error.isAwaited) this.load(this.errorIsKept, 'true', 'parsed');
  }

  /** Whether a metric query fails if the line reaches it. */
  get isFaulty(): boolean {
    return this.error.value !== undefined && this.errorIsKept.value === undefined;
  }

  /** Whether a label is one of the two that describe an error. */
  isOfError(label: Label): boolean {
    return label === this.error || label === this.errorDetails;
  }

  /** The first position of a byte in the line from `from` on, or the line's end. It tests four bytes at a time. */
  find(byte: number, from: number): number {
    const { bytes, end } = this;
    if (this.#viewed !== bytes) {
      this.#viewed = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    const view = this.#view;
    const fourTimes = Math.imul(byte, 0x01010101);
    let at = from;
    for (; at + 4 <= end; at += 4) {
      const others = view.getInt32(at, true) ^ fourTimes;
      // The lowest bit that is set belongs to the first byte that is 0.
      const zeros = (others - 0x01010101) & ~others & 0x80808080;
      if (zeros !== 0) return at + ((31 - Math.clz32(zeros & -zeros)) >> 3);
    }
    while (at < end && bytes[at] !== byte) at++;
    return at;
  }

  /** Whether a part of the line equals these bytes. */
  has(wanted: Uint8Array, start: number, end: number): boolean {
    if (end - start !== wanted.length) return false;
    for (let i = 0; i < wanted.length; i++) if (this.bytes[start + i] !== wanted[i]) return false;
    return true;
  }

  /** Decodes a part of the line. Short texts that repeat are decoded once. */
  slice(start: number, end: number): string {
    this.#values ??= new ByteCache();
    return this.#values.get(0, this.bytes, start, end) ?? this.#values.put(this.bytes.toString('utf8', start, end));
  }

  /** Says without a look-up whether the query may use the value of a key, by the letters at its ends. */
  mayWant(isNested: boolean, start: number, end: number): boolean {
    const ends = this.#wantedEnds;
    return (ends[this.bytes[end - 1]!]! & LAST) !== 0 && (isNested || (ends[this.bytes[start]!]! & FIRST) !== 0);
  }

  /** The key in a part of the line. */
  keyAt(parent: Key | undefined, start: number, end: number): Key {
    this.#keys ??= new ByteCache();
    return (
      this.#keys.get(parent?.id ?? 0, this.bytes, start, end) ??
      this.#keys.put(this.key(parent, this.bytes.toString('utf8', start, end)))
    );
  }

  key(parent: Key | undefined, text: string): Key {
    const name = nameOf(text, parent?.name ?? '');
    const { wanted } = this.options;
    const isShort = name.length <= nameLengthMax;
    const isUsed = isShort && name !== '' && (wanted?.has(name) ?? true);
    const isPrefix = isShort && (wanted === undefined || [...wanted].some((other) => other.startsWith(name)));
    this.#keyCount = (this.#keyCount % 2 ** 30) + 1;
    return { id: this.#keyCount, name, isPrefix, label: isUsed ? this.label(name) : undefined };
  }
}

/** Runs a stage on the current line. Returns whether the line is kept. */
export type Step = () => boolean;
