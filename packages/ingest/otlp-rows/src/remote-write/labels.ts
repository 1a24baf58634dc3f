import { withCapacity } from '@signaldb/hash';
import { validUtf8, type WireReader } from '@signaldb/otlp';
import { KeyValueCursor } from '../attributes/any-value-json.ts';
import { HashKind, SeriesHash } from '../numbering/series-hash.ts';

/** The labels of one series or exemplar are read without a pause. */
const labelsMax = 10_000;
const labelBytesMax = 1 << 20;
/** So many short labels stay below half of both limits. */
const shortPlacesMax = 4096;
/** A `Label` has the same fields as OTLP's KeyValue. */
const label = new KeyValueCursor();
const shownBytesMax = 100;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** The texts of a request of version 2.0, by their positions. */
export class Symbols {
  /** The position and the length of each. */
  places = new Int32Array(1024);
  count = 0;
  /** The three lanes of each symbol's hash, if `hash` was called for it. */
  #hashes = new Int32Array(0);
  readonly #hash = new SeriesHash();

  /** Reads a symbol. `wire` is at its length. */
  read(wire: WireReader, end: number): void {
    const length = wire.length(end);
    this.places = withCapacity(this.places, 2 * this.count + 2);
    this.places[2 * this.count] = wire.pos;
    this.places[2 * this.count++ + 1] = length;
    wire.pos = (wire.pos + length) | 0;
  }

  /** Computes the hash of the last symbol. */
  hash(wire: WireReader): void {
    const last = this.count - 1;
    const hash = this.#hash;
    hash.reset(HashKind.Symbol);
    hash.addBytes(wire, this.places[2 * last]!, this.places[2 * last + 1]!);
    this.#hashes = withCapacity(this.#hashes, 3 * this.count);
    this.#hashes[3 * last] = hash.a;
    this.#hashes[3 * last + 1] = hash.b;
    this.#hashes[3 * last + 2] = hash.c;
  }

  /** Adds the symbol at a place to a hash. */
  addTo(hash: SeriesHash, at: number): void {
    const first = 3 * (at >> 1);
    hash.addHash(this.#hashes[first]!, this.#hashes[first + 1]!, this.#hashes[first + 2]!);
  }

  /** Reads the number of a symbol. Returns its place in `places`, or -1 if there is no such symbol. */
  readReference(wire: WireReader, end: number): number {
    wire.varint(end);
    return wire.hi === 0 && wire.lo >>> 0 < this.count ? 2 * wire.lo : -1;
  }
}

/** The labels of a series or of an exemplar, by their positions in the request. */
export class Labels {
  /** The position and the length of each text. Names and values take turns. */
  places = new Int32Array(128);
  /** The used length of `places`. */
  end = 0;
  /** The size of all texts. */
  bytes = 0;
  #lacksSymbol = false;
  #isTooLarge = false;

  clear(): void {
    this.end = this.bytes = 0;
    this.#lacksSymbol = this.#isTooLarge = false;
  }

  #add(pos: number, length: number): void {
    this.#isTooLarge ||= this.end === 4 * labelsMax || this.bytes + length > labelBytesMax;
    if (this.#isTooLarge) return;
    if (this.end === this.places.length) this.places = withCapacity(this.places, this.end + 2);
    this.places[this.end++] = pos;
    this.places[this.end++] = length;
    this.bytes += length;
  }

  /**
   * Reads the next labels of a series of version 1.0, as long as they have the usual form: a short name, a
   * short value, and nothing else. `readLabel` reads any others.
   */
  readShortLabels(wire: WireReader, end: number): void {
    if (this.#isTooLarge || this.bytes > labelBytesMax / 2) return;
    const { bytes } = wire;
    const { places } = this;
    const start = wire.pos | 0;
    const roomEnd = Math.min(places.length, shortPlacesMax);
    let pos = start;
    let at = this.end | 0;
    while (at < roomEnd && bytes[pos] === 0x0a && bytes[(pos + 2) | 0] === 0x0a) {
      const size = bytes[(pos + 1) | 0]!;
      const nameLength = bytes[(pos + 3) | 0]!;
      const valuePos = (pos + nameLength + 6) | 0;
      const next = (pos + size + 2) | 0;
      const valueLength = (next - valuePos) | 0;
      if (size >= 0x80 || next > end || bytes[valuePos - 2] !== 0x12 || bytes[valuePos - 1] !== valueLength) break;
      places[at] = (pos + 4) | 0;
      places[at + 1] = nameLength;
      places[at + 2] = valuePos;
      places[at + 3] = valueLength;
      at = (at + 4) | 0;
      pos = next;
    }
    this.bytes += pos - start - 6 * ((at - this.end) >> 2);
    this.end = at;
    wire.pos = pos;
  }

  /** Reads a `Label` of version 1.0. `wire` is at its length. */
  readLabel(wire: WireReader, outerEnd: number): void {
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    label.read(wire, wire.pos, end);
    this.#add(label.keyPos, label.keyEnd - label.keyPos);
    this.#add(label.valuePos, label.valueEnd - label.valuePos);
  }

  /** Reads `labels_refs` of version 2.0, packed or not. `wire` is after the tag. */
  readReferences(wire: WireReader, tag: number, outerEnd: number, symbols: Symbols, hash?: SeriesHash): void {
    const isPacked = (tag & 7) === 2;
    const end = isPacked ? (wire.length(outerEnd) + wire.pos) | 0 : outerEnd;
    if (isPacked && wire.pos === end) return;
    do {
      const at = symbols.readReference(wire, end);
      if (at < 0) this.#lacksSymbol = true;
      else {
        this.#add(symbols.places[at]!, symbols.places[at + 1]!);
        if (hash) symbols.addTo(hash, at);
      }
    } while (isPacked && wire.pos < end);
  }

  /** Whether all labels that were sent are in `places`. */
  get isComplete(): boolean {
    return !this.#isTooLarge && !this.#lacksSymbol;
  }

  /** What is wrong with the labels. They needn't be sorted. */
  fault(wire: WireReader): string | undefined {
    if (this.#isTooLarge) return `it has more than ${labelsMax} labels, or more than ${labelBytesMax} bytes of them`;
    if (this.#lacksSymbol) return 'a label refers to a symbol that the request lacks';
    if (this.end % 4 !== 0) return 'labels_refs has a name without a value';
    const { places } = this;
    for (let at = 0; at < this.end; at += 2)
      if (!isUtf8(wire, places[at]!, places[at + 1]!)) return 'a label is not valid UTF-8';
    let isSorted = true;
    for (let at = 0; at < this.end; at += 4) {
      if (places[at + 1] === 0) return 'a label has an empty name';
      if (at > 0 && isSorted) isSorted = this.#isAfterPrevious(wire.bytes, at);
    }
    if (isSorted) return undefined;
    const names = new Set<string>();
    for (let at = 0; at < this.end; at += 4) {
      const name = this.text(wire, at);
      if (names.has(name)) return `the label ${JSON.stringify(name.slice(0, shownBytesMax))} occurs twice`;
      names.add(name);
    }
    return undefined;
  }

  #isAfterPrevious(bytes: Uint8Array, at: number): boolean {
    const { places } = this;
    const before = places[at - 4]!;
    const pos = places[at]!;
    const common = Math.min(places[at - 3]!, places[at + 1]!);
    for (let i = 0; i < common; i++)
      if (bytes[before + i] !== bytes[pos + i]) return bytes[before + i]! < bytes[pos + i]!;
    return places[at - 3]! < places[at + 1]!;
  }

  /** Returns the place of the label with this ASCII name, or -1 if it is absent or empty. */
  find({ bytes }: WireReader, name: string): number {
    const { places } = this;
    for (let at = 0; at < this.end; at += 4) {
      if (places[at + 1] !== name.length) continue;
      const pos = places[at]!;
      let i = 0;
      while (i < name.length && bytes[pos + i] === name.charCodeAt(i)) i++;
      if (i === name.length) return places[at + 3] === 0 ? -1 : at;
    }
    return -1;
  }

  /** The text at a place, up to `bytesMax` of it. */
  text({ bytes }: WireReader, at: number, bytesMax = Number.POSITIVE_INFINITY): string {
    const pos = this.places[at]!;
    return decoder.decode(bytes.subarray(pos, pos + Math.min(this.places[at + 1]!, bytesMax)));
  }

  /** The first labels, for a message. */
  describe(wire: WireReader): string {
    const shown: string[] = [];
    for (let at = 0; at + 4 <= this.end && shown.length < 8; at += 4) {
      const [name, value] = [at, at + 2].map((place) => JSON.stringify(this.text(wire, place, shownBytesMax)));
      shown.push(`${name!.slice(1, -1)}=${value}`);
    }
    return `{${shown.join(', ')}${this.end > 4 * shown.length ? ', …' : ''}}`;
  }
}

function isAscii({ view, bytes }: WireReader, pos: number, length: number): boolean {
  const end = (pos + length) | 0;
  let seen = 0;
  if (length < 4) for (let i = pos; i < end; i++) seen |= bytes[i]!;
  else {
    for (let i = pos; i < end - 4; i = (i + 4) | 0) seen |= view.getInt32(i, true);
    seen |= view.getInt32((end - 4) | 0, true);
  }
  return (seen & 0x8080_8080) === 0;
}

const isUtf8 = (wire: WireReader, pos: number, length: number): boolean =>
  isAscii(wire, pos, length) || validUtf8(wire.bytes, pos, pos + length);
