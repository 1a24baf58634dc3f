import { type Data, type DataType, Vector } from 'apache-arrow';
import { concatColumns, isFlat } from '../concat-batches.ts';
import { IpcError, malformed } from '../ipc-error.ts';
import type { IpcLimits } from '../limits.ts';

/** The memory of a piece in addition to its values. */
const PIECE_BYTES = 1024;
/**
 * Every batch after an extension needs time for each piece. So when there are this many, they are joined. Joining more
 * often would copy the values more often, and the dictionary has to be sent again as a whole if its batches are
 * forwarded.
 */
const PIECES_MAX = 1024;

interface Entry {
  pieces: Data[];
  bytes: number;
  /** Created from the pieces when a batch needs it. Vectors of earlier batches don't change. */
  vector: Vector | undefined;
}

/** The dictionaries of one stream. Each may be replaced or extended. A common limit applies to all of them. */
export class Dictionaries {
  readonly #types: ReadonlyMap<number, DataType>;
  readonly #limits: IpcLimits;
  readonly #entries = new Map<number, Entry>();
  #bytes = 0;

  constructor(types: ReadonlyMap<number, DataType>, limits: IpcLimits) {
    this.#types = types;
    this.#limits = limits;
  }

  /** The type of a dictionary's values. Throws if the schema doesn't contain the dictionary. */
  typeOf(id: number): DataType {
    const type = this.#types.get(id);
    if (!type) throw malformed(`dictionary ${id} is not in the schema`);
    return type;
  }

  get(id: number): Vector | undefined {
    const entry = this.#entries.get(id);
    if (entry) entry.vector ??= new Vector([...entry.pieces]);
    return entry?.vector;
  }

  /** @param bodyBytes the memory that the piece keeps alive */
  add(id: number, piece: Data, isDelta: boolean, bodyBytes: number): void {
    const before = this.#entries.get(id);
    if (before && isDelta && piece.length === 0) return;
    const bytes = Math.max(piece.byteLength, bodyBytes) + PIECE_BYTES;
    this.#bytes += bytes - (before && !isDelta ? before.bytes : 0);
    if (this.#bytes > this.#limits.dictionaryBytesMax) {
      throw new IpcError(
        'LIMIT_EXCEEDED',
        `the dictionaries exceed the limit of ${this.#limits.dictionaryBytesMax} bytes`,
      );
    }
    if (before && isDelta) {
      before.pieces.push(piece);
      before.bytes += bytes;
      before.vector = undefined;
      if (before.pieces.length >= PIECES_MAX && isFlat(piece.type)) this.#join(before);
    } else {
      this.#entries.set(id, { pieces: [piece], bytes, vector: undefined });
    }
  }

  #join(entry: Entry): void {
    const joined = concatColumns(entry.pieces);
    const bytes = joined.byteLength + PIECE_BYTES;
    this.#bytes += bytes - entry.bytes;
    entry.pieces = [joined];
    entry.bytes = bytes;
  }
}
