// Finds where a query adds the lines of a stream. The query is asked once for each set of the labels that it reads.
//
// The sets are numbered across all row groups. A value is looked up once in each row group that has it, and the number of
// a set is a fold over those of its values, as in a trie.
import { PairIndex } from '@signaldb/hash';
import { namesInFilter } from '@signaldb/logql';
import type { LabelSet } from '../labels/index.ts';
import type { LogGroup } from '../select/log-group.ts';
import type { Condition } from '../select/plan.ts';
import type { StreamLabel } from '../select/streams/stream-table.ts';
import type { Selection } from '../select/streams/summarized-streams.ts';

/** The labels of some lines, as far as the query reads them. `levels` has the metadata by which summaries group. */
export interface SummarizedLabels {
  readonly stream: LabelSet;
  readonly levels: LabelSet;
}

/** Adds lines of a row group or roll-up that are in one bucket. */
export type AddLines = (bucket: number, lines: number, bytes: number, group: Pick<LogGroup, 'key'>) => void;

export interface LabelQuery {
  /** The labels that it reads, besides those of its conditions. */
  readonly names: Iterable<string>;
  /** The stream labels that it also reads. Structured metadata with such a name doesn't matter. */
  readonly readsStreamLabel?: ((name: string) => boolean) | undefined;
  /** Called for labels that meet the conditions before their lines are added, and mostly once. */
  open(labels: SummarizedLabels): AddLines;
}

/**
 * How the lines of a selected stream are added, or false if they fail a condition.
 * @param levels their levels as JSON, if the query reads them
 */
export type AdderOf = (stream: number, levels?: string) => AddLines | false;

/** The value of a label, or the empty string. */
export const labelOf = ({ stream, levels }: SummarizedLabels, name: string): string =>
  stream.get(name) ?? levels.get(name) ?? '';

function meets(labels: SummarizedLabels, condition: Condition): boolean {
  if (condition.type === 'matcher') return condition.matcher.matches(labelOf(labels, condition.matcher.name));
  return [condition.left, condition.right][condition.type === 'and' ? 'every' : 'some']((part) => meets(labels, part));
}

const noLabels: LabelSet = new Map();
/** The sets of labels are forgotten beyond this number. */
const setsMax = 200_000;

export class Adders {
  readonly #query: LabelQuery;
  /** The numbers of values, by the name of their label. */
  readonly #values = new Map<string, Map<string, number>>();
  readonly #levels = new Map<string, number>();
  #valueCount = 0;
  #sets = new PairIndex();
  readonly #adders = new Map<number, AddLines | false>();

  constructor(query: LabelQuery) {
    this.#query = query;
  }

  /** For the streams of one row group. The result is valid until the next call. */
  of({ table, streams, rest }: Selection): AdderOf {
    if (this.#sets.size > setsMax) {
      this.#sets = new PairIndex();
      for (const known of [this.#values, this.#levels, this.#adders]) known.clear();
    }
    // Row groups leave different conditions to be tested here, so equal labels may have different results.
    const root = this.#numberOf(this.#levels, `tested ${rest.flatMap(namesInFilter)}`);
    const wanted = new Set([...this.#query.names, ...rest.flatMap(namesInFilter)]);
    const labels = table.names
      .filter((name) => this.#query.readsStreamLabel?.(name) || wanted.has(name))
      .map((name) => ({ name, ...table.label(name)! }));
    const sets = new Uint32Array(table.count).fill(1 + this.#sets.numberOf(0, root));
    for (const label of labels) this.#addLabel(sets, streams, label);

    const open = (number: number, levels: string | undefined) => {
      const stream = new Map<string, string>();
      for (const { name, codes, texts } of labels) if (codes[number] !== 0) stream.set(name, texts[codes[number]!]!);
      const own: SummarizedLabels = { stream, levels: levels ? new Map(JSON.parse(levels)) : noLabels };
      return rest.every((condition) => meets(own, condition)) && this.#query.open(own);
    };
    return (stream, levels) => {
      const set = levels ? 1 + this.#sets.numberOf(sets[stream]!, this.#numberOf(this.#levels, levels)) : sets[stream]!;
      let add = this.#adders.get(set);
      if (add === undefined) {
        add = open(stream, levels);
        this.#adders.set(set, add);
      }
      return add;
    };
  }

  #addLabel(sets: Uint32Array, streams: Uint32Array, { name, codes, texts }: StreamLabel & { name: string }): void {
    if (!this.#values.has(name)) this.#values.set(name, new Map());
    const values = this.#values.get(name)!;
    const valueOfCode = new Uint32Array(texts.length);
    for (let i = 0; i < streams.length; i++) {
      const stream = streams[i]!;
      const code = codes[stream]!;
      if (code === 0) continue;
      valueOfCode[code] ||= this.#numberOf(values, texts[code]!);
      sets[stream] = 1 + this.#sets.numberOf(sets[stream]!, valueOfCode[code]!);
    }
  }

  #numberOf(values: Map<string, number>, text: string): number {
    const known = values.get(text);
    if (known !== undefined) return known;
    values.set(text, ++this.#valueCount);
    return this.#valueCount;
  }
}
