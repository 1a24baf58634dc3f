import {
  errorInFile,
  PageReader,
  ParquetError,
  type SchemaLeaf,
  type StoredPages,
  ThriftError,
} from '@signaldb/parquet/scan';
import type { Charge } from '@signaldb/runtime/cache';
import { bytesOf, type Codes, type Column, type EncodedPages, truthValues, type Values } from './column.ts';
import { decodeElements, type Elements, identityCodes } from './elements.ts';
import { depthsOf, type Leaf } from './leaf.ts';
import type { ValueSink } from './value-sink.ts';

/** Some pages of a column chunk. */
export interface ChunkPages extends StoredPages {
  /** The first element of `bytes`, if several columns share it. */
  readonly dictionary?: SharedDictionary | undefined;
}

/** A dictionary page, whose values are decoded once for all columns that use it. */
export interface SharedDictionary {
  readonly bytes: Uint8Array;
  values?: Values;
  readonly charge: Charge;
}

/** A column of a Parquet file, decoded on first use. */
export class ChunkColumn implements Column {
  readonly #leaf: Leaf;
  readonly #charge: Charge;
  /** Undefined once everything is decoded. */
  #pages: ChunkPages | undefined;
  #placed: EncodedPages | undefined;
  #values: Values | undefined;
  #elements: Elements | undefined;
  #identity: Codes | undefined;

  constructor(leaf: Leaf, pages: ChunkPages, charge: Charge = () => {}) {
    this.#leaf = leaf;
    this.#pages = pages;
    this.#charge = charge;
    charge(sizeOf(pages));
  }

  get listDepths(): readonly number[] {
    return depthsOf(this.#leaf);
  }

  get length(): number {
    return this.#leaf.maxRepetition === 0 && this.#pages ? this.#pages.rows : this.#decoded().length;
  }

  get lists(): readonly Uint32Array[] {
    return this.#leaf.maxRepetition === 0 ? [] : this.#decoded().lists;
  }

  get isIdentity(): boolean {
    if (this.#leaf.type!.kind === 'bool') return false;
    if (!this.#elements) this.#guard(() => this.#place());
    return this.#placed?.uncodedLevels === 0 ? false : this.#decoded().codes === undefined;
  }

  /** Whether everything is decoded. */
  get isDecoded(): boolean {
    return this.#elements !== undefined;
  }

  get codes(): Codes {
    const { codes, length } = this.#decoded();
    if (codes) return codes;
    if (!this.#identity) {
      this.#identity = identityCodes(length, length);
      this.#charge(this.#identity.byteLength);
    }
    return this.#identity;
  }

  get values(): Values {
    if (!this.#values) this.#guard(() => this.#decodeValues());
    return this.#values!;
  }

  encodedPages(): EncodedPages | undefined {
    if (!this.#elements) this.#guard(() => this.#place());
    return this.#placed;
  }

  #decoded(): Elements {
    if (!this.#elements) this.#guard(() => this.#decodeElements());
    return this.#elements!;
  }

  /** Decodes only the dictionary, if all values come from it. */
  #decodeValues(): void {
    const { uncodedLevels } = this.#place();
    if (this.#leaf.type!.kind === 'bool') this.#values = truthValues;
    else if (uncodedLevels > 0) this.#decodeElements();
    else this.#values = this.#sharedValues() ?? this.#charged(this.#dictionary(0).finish());
  }

  #sharedValues(): Values | undefined {
    const shared = this.#pages!.dictionary;
    if (shared === undefined || shared.values !== undefined) return shared?.values;
    shared.values = this.#dictionary(0).finish();
    shared.charge(bytesOf(shared.values));
    return shared.values;
  }

  #charged(values: Values): Values {
    this.#charge(bytesOf(values));
    return values;
  }

  #decodeElements(): void {
    const pages = this.#place();
    const needsSink = this.#leaf.type!.kind !== 'bool' && pages.uncodedLevels > 0;
    const sink = needsSink ? this.#dictionary(pages.uncodedLevels) : undefined;
    if (!sink && !this.#values) this.#decodeValues();
    const distinct = sink?.count ?? this.#values!.count;
    sink?.reserve?.(pages.rawBytes);
    const elements = decodeElements(pages, distinct, sink, sink?.memory ?? 'scratch');
    if (sink) this.#values = this.#charged(sink.finish());
    this.#elements = elements;
    const size = [elements.codes, ...elements.lists].reduce((sum, array) => sum + (array?.byteLength ?? 0), 0);
    this.#charge(size - sizeOf(this.#pages!));
    this.#pages = this.#placed = undefined;
  }

  /** A sink that contains the dictionary's values and has room for `more`. */
  #dictionary(more: number): ValueSink {
    const pages = this.#place();
    const count = pages.dictionarySize;
    const sink = this.#leaf.type!.sink!(count + more);
    if (pages.dictionary) sink.add(0, pages.openDictionary(sink.memory), count);
    return sink;
  }

  #place(): EncodedPages {
    this.#placed ??= new PageReader(this.#leaf, this.#pages!);
    return this.#placed;
  }

  #guard(decode: () => void): void {
    try {
      decode();
    } catch (error) {
      throw errorInColumn({ leaf: this.#leaf, uri: this.#pages?.uri }, error);
    }
  }
}

/** A sound column may exceed the memory, or the limit of its strings. */
const isTooLarge = ({ message }: Error): boolean => /allocat|a column has more than/.test(message);

/** Adds the column and its file to an error. A read beyond the end of a damaged page is reported the same way. */
export const errorInColumn = (
  { leaf, uri }: { readonly leaf: SchemaLeaf; readonly uri?: string | undefined },
  error: unknown,
): unknown =>
  error instanceof ParquetError || error instanceof ThriftError || error instanceof RangeError
    ? errorInFile(
        isTooLarge(error) ? undefined : uri,
        new ParquetError(`column ${leaf.names.join('.')}: ${error.message}`),
      )
    : error;

const sizeOf = ({ bytes }: ChunkPages): number => bytes.reduce((sum, { length }) => sum + length, 0);
