// Reads dictionary codes in Parquet's hybrid of run-length encoding and bit packing
// (https://parquet.apache.org/docs/file-format/data-pages/encodings/#RLE), and looks them up in the same pass.
import { PageBytes, ParquetError } from '@signaldb/parquet/scan';

/** A code and its offset within a byte fit into one word. A dictionary of a page has far fewer entries. */
const widthMax = 25;
/** Shorter runs are written faster with a loop. */
const fillMin = 48;

/** Returns a number that is negative if a code is beyond the dictionary. */
function lookUpPacked(
  view: DataView,
  firstBit: number,
  width: number,
  dictionary: Float64Array,
  into: Float64Array,
  from: number,
  to: number,
): number {
  const mask = ~(-1 << width);
  const last = dictionary.length - 1;
  let margins = 0;
  let bit = firstBit;
  let i = from;
  if (2 * width <= widthMax)
    for (; i + 1 < to; i += 2, bit += 2 * width) {
      const word = view.getInt32(bit >> 3, true) >> (bit & 7);
      const first = word & mask;
      const second = (word >> width) & mask;
      margins |= (last - first) | (last - second);
      into[i] = dictionary[first]!;
      into[i + 1] = dictionary[second]!;
    }
  for (; i < to; i++, bit += width) {
    const code = (view.getInt32(bit >> 3, true) >> (bit & 7)) & mask;
    margins |= last - code;
    into[i] = dictionary[code]!;
  }
  return margins;
}

const unknownCode = ({ length }: Float64Array): ParquetError =>
  new ParquetError(`a value is not among the ${length} of its dictionary`);

/** A cursor over the codes of one data page. It is fastest if it moves forwards. */
export class CodedNumbers {
  #page = new PageBytes(new Uint8Array(0));
  #dictionary: Float64Array = new Float64Array(0);
  #width = 0;
  /** The position of the first run's header. */
  #start = 0;
  /** The current run has the values from `#from` to `#to`, and its bytes begin at `#runAt`. */
  #from = 0;
  #to = 0;
  #runAt = 0;
  #isPacked = false;

  /** @param page its position is at the width of the codes */
  open(page: PageBytes, dictionary: Float64Array): void {
    this.#width = page.remaining > 0 ? page.byte() : 0;
    if (this.#width > widthMax) throw new ParquetError(`dictionary indices of ${this.#width} bits are not supported`);
    this.#page = page;
    this.#dictionary = dictionary;
    this.#start = page.at;
    this.#from = this.#to = 0;
  }

  /** Writes the numbers of the values from `from` to `to`. @throws ParquetError */
  copy(from: number, to: number, into: Float64Array, at: number): void {
    const { view } = this.#page;
    const dictionary = this.#dictionary;
    const width = this.#width;
    this.#rewindFor(from);
    const shift = at - from;
    let margins = 0;
    for (let next = from; next < to;) {
      while (this.#to <= next) this.#nextRun();
      const end = to < this.#to ? to : this.#to;
      if (this.#isPacked) {
        const bit = 8 * this.#runAt + (next - this.#from) * width;
        margins |= lookUpPacked(view, bit, width, dictionary, into, next + shift, end + shift);
      } else {
        const code = view.getInt32(this.#runAt, true) & ~(-1 << width);
        const value = dictionary[code]!;
        margins |= dictionary.length - 1 - code;
        if (end - next >= fillMin) into.fill(value, next + shift, end + shift);
        else for (let i = next + shift; i < end + shift; i++) into[i] = value;
      }
      next = end;
    }
    if (margins < 0) throw unknownCode(dictionary);
  }

  #rewindFor(position: number): void {
    if (position >= this.#from) return;
    this.#page.at = this.#start;
    this.#from = this.#to = 0;
  }

  #nextRun(): void {
    const page = this.#page;
    const width = this.#width;
    // Codes without bits need no bytes. No page has 2^26 values, so longer runs can be cut.
    const header = width === 0 ? 1 << 27 : page.varint();
    const length = header < 1 << 27 ? header >> 1 : 1 << 26;
    this.#from = this.#to;
    this.#isPacked = (header & 1) === 1;
    if (!this.#isPacked) {
      this.#runAt = page.skip((width + 7) >> 3);
      this.#to += length;
    } else if (length * width <= page.remaining) {
      this.#runAt = page.skip(length * width);
      this.#to += 8 * length;
    } else {
      // A writer may leave out the unused bytes of the last run.
      this.#to += Math.floor((8 * page.remaining) / width);
      this.#runAt = page.skip(page.remaining);
    }
  }
}
