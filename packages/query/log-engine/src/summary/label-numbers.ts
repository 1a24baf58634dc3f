// Numbers the sets of labels that a query reads, across all of its row groups. A value is looked up once in each row
// group that has it. The number of a set is then a fold over those of its values, as in a trie.
import { PairIndex } from '@signaldb/hash';
import type { StreamLabel, StreamTable } from '../select/stream-table.ts';

/** The empty set has the number 0. */
export class LabelNumbers {
  readonly #values = new Map<string, Map<string, number>>();
  readonly #pairs = new PairIndex();
  #valueCount = 0;

  /** No set has a greater number. */
  get size(): number {
    return this.#pairs.size;
  }

  /** For each of the streams, at its number, the number of its labels with these sorted names. */
  ofStreams(table: StreamTable, streams: Uint32Array, names: readonly string[]): Uint32Array {
    const numbers = new Uint32Array(table.count);
    for (const name of names) {
      const label = table.label(name);
      if (label) this.addLabel(numbers, streams, name, label);
    }
    return numbers;
  }

  /** Adds a label to the sets at some positions of `numbers`. */
  addLabel(numbers: Uint32Array, positions: Uint32Array, name: string, { codes, texts }: StreamLabel): void {
    if (!this.#values.has(name)) this.#values.set(name, new Map());
    const values = this.#values.get(name)!;
    const valueOfCode = new Uint32Array(texts.length);
    for (let i = 0; i < positions.length; i++) {
      const at = positions[i]!;
      const code = codes[at]!;
      if (code === 0) continue;
      valueOfCode[code] ||= values.get(texts[code]!) ?? this.#addValue(values, texts[code]!);
      numbers[at] = 1 + this.#pairs.numberOf(numbers[at]!, valueOfCode[code]!);
    }
  }

  #addValue(values: Map<string, number>, text: string): number {
    values.set(text, ++this.#valueCount);
    return this.#valueCount;
  }
}
