// Runs stages on single rows. A row gets only the stored labels that the query uses.
import type { RowGroup } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import {
  type Classify,
  compileClassifier,
  idsMax,
  isParser,
  type Label,
  Line,
  loadLabels,
  type Names,
  noId,
  readsLine,
  type Usage,
} from '@signaldb/logql';
import {
  type Combinations,
  combinationsOf,
  distinctLabel,
  type LabelColumn,
  type Lines,
  readLabel,
  readNames,
  readRowLabels,
  readStreamLabel,
} from '../labels/index.ts';
import { hasZero } from '../labels/label-column.ts';
import type { LogGroup } from './log-group.ts';
import { firstRows, type Part, type Rows } from './rows.ts';
import type { Run } from './run.ts';
import type { Times } from './times.ts';

/** A query that uses all labels reads them as columns if a group has at most this many names. Otherwise it goes by row. */
const columnsMax = 64;
/** A column with more values probably has no dictionary, and repeats them. */
const fewValues = 64;
/** The size of the stored labels that get ids. */
const storedKeysLengthMax = 1 << 20;
const noBytes = Buffer.alloc(0);

/**
 * Rows that have passed the filters. They have their lines if these were asked for, or were filtered. The lines are valid
 * until the next rows are asked for.
 */
export interface Selected extends Part {
  readonly group: LogGroup;
  readonly lines: Lines | undefined;
}

/** A stored label of a part. */
interface Source {
  readonly label: Label;
  /** Its texts are decoded, and few of them are equal. */
  readonly column: LabelColumn;
  /** Not 0 in the rows that have it as a stream label. It is read only if a parser may clash with it. */
  readonly stream: LabelColumn | undefined;
}

function decoded({ codes, count, text }: LabelColumn): LabelColumn {
  const texts = Array.from({ length: count + 1 }, (_, code) => text(code));
  return { codes, count, text: (code) => texts[code]! };
}

/** The rows of one part. */
export interface OpenRows {
  /** Makes a row the current line. */
  readonly load: (row: number) => void;
  /** All labels that `load` sets. Undefined if they aren't read as columns. */
  readonly columns: readonly LabelColumn[] | undefined;
  /** A string that is equal for rows with equal labels, in all parts. Undefined without `columns`. */
  readonly keyOf?: (row: number) => string;
}

/** Some rows in classes. The pipeline has the same result for all rows of a class. */
export interface RowClasses extends Combinations {
  readonly rows: Rows;
  /** For each of the rows, the value of its sample if the parser sets the label of `unwrap`, or NaN. */
  readonly values: Float64Array | undefined;
  /** A number that the class of a position in `rows` has throughout the query, or `noId`. */
  readonly idAt: (position: number) => number;
}

/** The line of a query, and the way to fill it from rows. */
export class RowPipeline {
  readonly line: Line;
  /** Whether the stages read the text or the time of the line. Otherwise rows with equal labels have equal results. */
  readonly readsLines: boolean;
  /** The greatest number of rows between two pauses. A template may take a millisecond for a line. */
  readonly chunkMax: number;
  readonly #wanted: Names;
  readonly #classify: Classify | undefined;
  readonly #hasParser: boolean;
  readonly #hasTemplate: boolean;
  readonly #run: Run;
  readonly #storedIds = new Map<string, number>();
  #storedKeysLength = 0;
  /** For each column of the classifier: the ids of the pairs of its id and that of all earlier columns. */
  readonly #pairs: PairIndex[] = [];
  #times: Times | undefined;
  #row = 0;
  #lines: Lines | undefined;
  /** A scan opens the same slice for each page of its lines. */
  #last: { readonly slice: RowGroup; readonly opened: OpenRows } | undefined;

  constructor(usage: Usage & { readonly awaited?: Names }, run: Run) {
    const { stages, wanted, awaited } = usage;
    this.#classify = compileClassifier(usage);
    this.line = new Line({
      wanted,
      awaited,
      nowNs: run.nowNs,
      timeNs: () => this.#times!.longs[this.#times!.codes[this.#row]!]!,
    });
    this.readsLines = stages.some(readsLine);
    this.#wanted = wanted;
    this.#hasParser = stages.some(isParser);
    this.#hasTemplate = stages.some(({ type }) => type === 'line_format' || type === 'label_format');
    this.chunkMax = this.#hasTemplate ? 64 : 4096;
    this.#run = run;
  }

  /** Reads the labels of a part. The result is valid until the next call. */
  async open({ slice, lines }: Selected): Promise<OpenRows> {
    this.#lines = lines;
    if (this.#last?.slice !== slice) this.#last = { slice, opened: await this.#openSlice(slice) };
    return this.#last.opened;
  }

  /** Classifies the first of some rows of the open part, at least one. Undefined if each row has to pass the pipeline. */
  classesOf({ columns, keyOf }: OpenRows, all: Rows): RowClasses | undefined {
    if (!columns) return undefined;
    if (!this.readsLines) return { ...combinationsOf(columns, all), rows: all, values: undefined, idAt: () => noId };
    const ofLines = this.#classify?.(this.#lines!, all);
    if (!ofLines) return undefined;
    const rows = all.subarray(0, ofLines.length);
    const stored = combinationsOf(columns, rows);
    const both = [{ codes: stored.numbers, count: stored.count - 1 }, ...ofLines.columns];
    const storedIds: number[] = [];
    const idAt = (position: number): number => {
      storedIds[stored.numbers[position]!] ??= this.#storedIdOf(keyOf!(rows[position]!));
      let id = storedIds[stored.numbers[position]!]!;
      // The first column has the most ids.
      for (let i = ofLines.columns.length - 1; i >= 0 && id !== noId; i--) {
        const { codes, ids } = ofLines.columns[i]!;
        id = this.#pairIdOf(i, id, ids[codes[position]!]!);
      }
      return id;
    };
    return { ...combinationsOf(both, firstRows(rows.length)), rows, values: ofLines.values, idAt };
  }

  #storedIdOf(key: string): number {
    if (!this.#storedIds.has(key) && this.#storedKeysLength < storedKeysLengthMax) {
      this.#storedIds.set(key, this.#storedIds.size);
      this.#storedKeysLength += key.length;
    }
    return this.#storedIds.get(key) ?? noId;
  }

  #pairIdOf(column: number, first: number, second: number): number {
    if (second === noId) return noId;
    // Most queries have only one first id, and then need no table.
    if (first === 0) return 2 * second;
    this.#pairs[column] ??= new PairIndex();
    const pairs = this.#pairs[column];
    return pairs.size > idsMax ? noId : 2 * pairs.numberOf(first, second) + 1;
  }

  /** Brings the labels that the query names into the cache. */
  readAhead(slice: RowGroup): Promise<unknown> {
    return Promise.all([...(this.#wanted ?? [])].map((name) => readLabel(slice, name, this.#run.signal)));
  }

  #begin(row: number): void {
    this.#row = row;
    const lines = this.#lines;
    const code = lines ? lines.codes[row]! : 0;
    if (code === 0) this.line.reset(noBytes, 0, 0);
    else this.line.reset(lines!.values.bytes, lines!.values.starts[code]!, lines!.values.ends[code]!);
  }

  async #openSlice(slice: RowGroup): Promise<OpenRows> {
    const { line } = this;
    const { signal } = this.#run;
    if (this.#hasTemplate && this.readsLines) this.#times = await this.#run.timesOf(slice);
    const names = this.#wanted ?? new Set(Object.values(await readNames(slice, signal)).flat());
    if (this.#wanted === undefined && names.size > columnsMax) {
      const labelsOf = await readRowLabels(slice, signal);
      const load = (row: number) => {
        this.#begin(row);
        loadLabels(line, labelsOf(row));
      };
      return { load, columns: undefined };
    }
    const sources = (await Promise.all([...names].map((name) => this.#read(slice, name)))).flat();
    const load = (row: number) => {
      this.#begin(row);
      for (let i = 0; i < sources.length; i++) {
        const { label, column, stream } = sources[i]!;
        const code = column.codes[row]!;
        if (code !== 0) line.load(label, column.text(code), stream?.codes[row] ? 'stream' : 'metadata');
      }
    };
    const keyOf = (row: number) =>
      JSON.stringify(
        sources.map(({ label, column, stream }) => [label.name, column.text(column.codes[row]!), !stream?.codes[row]]),
      );
    // A parser renames its fields by the kind of a stored label, so the kind divides classes too.
    const kinds = sources.flatMap(({ stream }) => (stream && hasZero(stream.codes) ? stream : []));
    return { load, columns: [...sources.map(({ column }) => column), ...kinds], keyOf };
  }

  async #read(slice: RowGroup, name: string): Promise<Source[]> {
    const { signal } = this.#run;
    const stored = await readLabel(slice, name, signal);
    if (!stored) return [];
    const column = stored.count <= fewValues ? decoded(stored) : (await distinctLabel(slice, name, signal))!;
    const stream = this.#hasParser ? await readStreamLabel(slice, name, signal) : undefined;
    return [{ label: this.line.pin(name), column, stream }];
  }
}
