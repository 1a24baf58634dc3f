import { type Codes, pathOf } from '@signaldb/columns';
import { and, type Mask, rowsIn, TimeSlice } from '@signaldb/scan';
import {
  type Compare,
  type Field,
  type Intrinsic,
  labelOf,
  planOf,
  type Series,
  type TimeSteps,
  type Value,
} from '@signaldb/traceql';
import { visitOverflow } from '../fields/overflow.ts';
import { selectSpans } from '../filter/select-spans.ts';
import { codesOfRows } from '../pipeline/group-rows.ts';
import { pathsOfExpression, pathsOfField, pathsOfPipeline } from '../run/paths.ts';
import { isOfSpanAlone } from '../run/pipeline-run.ts';
import type { SpanGroup } from '../run/span-group.ts';
import { keepStartsIn } from '../run/times.ts';
import { isUnsent } from '../spans/sources.ts';
import type { Spans } from '../spans/spans.ts';
import type { Collector } from './collector.ts';
import { samplesMax } from './series-table.ts';
import { stepsOfRows } from './steps-of-rows.ts';
import { type Side, ValueCounts } from './value-counts.ts';

const at = { line: 1, column: 1 };
const intrinsicsOf = (...names: Intrinsic[]) => names.map((intrinsic): Field => ({ node: 'intrinsic', intrinsic, at }));
const ofSpans = intrinsicsOf('span:name', 'span:kind', 'span:status', 'span:statusMessage');
const ofRoots = intrinsicsOf('trace:rootName', 'trace:rootService');

const sides: readonly Side[] = ['selection', 'baseline'];
const sideOf = (cell: number): Side => (cell % 2 === 1 ? 'selection' : 'baseline');

type Scope = 'resource' | 'span';
const scopes: readonly Scope[] = ['resource', 'span'];
const attribute = (scope: Scope, name: string): Field => ({ node: 'attribute', scope, name, at });

/** Thrown when spans have more attributes than can be compared. */
export class TooManyAttributesError extends Error {}

/** A query that would compare more attributes is refused. */
const attributesMax = 10_000;
const valueBytesDefault = 128 << 20;
/** Instead of the number of a value that isn't counted. */
const notCounted = -1;

interface CountedRows {
  readonly mask: Mask;
  /** The rows in the mask. */
  readonly rows: Uint32Array;
  /** For each row, twice the number of its step, counted from `first`, plus 1 if the row is in the selection. */
  readonly cells: Uint32Array;
  readonly width: number;
  readonly first: number;
}

export interface CompareOptions {
  readonly steps: TimeSteps;
  /** The memory for the values of all attributes together. If they take more, rare ones are forgotten. */
  readonly valueBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Compares how often each value of each attribute occurs in selected spans and in the others. */
export class SpanComparer {
  readonly #compare: Compare;
  readonly #steps: TimeSteps;
  readonly #counts = new Map<string, ValueCounts>();
  /** The attributes that have columns in any group, by their labels. */
  readonly #stored = new Map<string, Field>();
  readonly #slice: TimeSlice;
  readonly #valueBytesMax: number;

  constructor(compare: Compare, { steps, valueBytesMax = valueBytesDefault, signal }: CompareOptions) {
    this.#compare = compare;
    this.#steps = steps;
    this.#valueBytesMax = valueBytesMax;
    this.#slice = new TimeSlice(signal);
  }

  /**
   * The passes over the spans. The names of roots need whole traces, which may have to be collected from several groups. So
   * they get a pass of their own that reads few columns, unless the query needs whole traces anyway.
   */
  get passes(): readonly Collector[] {
    const { pipeline, selection } = this.#compare;
    const pass = (fields: readonly Field[], hasAttributes: boolean): Collector => ({
      needsWholeTraces: fields.includes(ofRoots[0]!),
      paths: (group) => [
        ...pathsOfPipeline(pipeline),
        ...pathsOfExpression(selection),
        ...fields.flatMap(pathsOfField),
        ...(hasAttributes ? this.#attributePaths(group) : []),
      ],
      add: (spans, mask) => this.#add(spans, mask, fields, hasAttributes),
    });
    const { isPerSpan, facts } = planOf(pipeline);
    const isOfSpans = isPerSpan && facts.size === 0 && isOfSpanAlone(selection);
    return isOfSpans ? [pass(ofSpans, true), pass(ofRoots, false)] : [pass([...ofSpans, ...ofRoots], true)];
  }

  /** The columns of all attributes of a group. */
  #attributePaths(group: SpanGroup): readonly string[] {
    for (const path of group.rows.leaves.keys()) {
      const scope = scopes.find((prefix) => path.startsWith(`${prefix}.`));
      if (scope !== undefined) this.#note(attribute(scope, path.slice(scope.length + 1)));
      if (path === 'service_name') this.#note(attribute('resource', 'service.name'));
    }
    return [
      ...[...this.#stored.values()].flatMap(pathsOfField),
      ...scopes.flatMap((scope) => [pathOf(`${scope}_overflow`, 'key'), pathOf(`${scope}_overflow`, 'value')]),
    ];
  }

  #note(field: Field): void {
    this.#stored.set(labelOf(field), field);
  }

  /** @throws TooManyAttributesError */
  async #add(spans: Spans, found: Mask, fields: readonly Field[], hasAttributes: boolean): Promise<void> {
    const { selection, within } = this.#compare;
    const stepped = stepsOfRows(spans, found, this.#steps);
    if (stepped === undefined) return;
    const { mask, steps, first, count } = stepped;
    const selected = and(selectSpans(spans, selection), mask);
    if (within !== undefined) keepStartsIn(spans, { min: within.from + 1n, max: within.to }, selected);
    const cells = new Uint32Array(mask.length);
    for (let row = 0; row < cells.length; row++) cells[row] = 2 * (steps[row]! - first) + selected[row]!;
    const rows: CountedRows = { mask, rows: rowsIn(mask), cells, width: 2 * count, first };
    for (const field of hasAttributes ? [...fields, ...this.#stored.values()] : fields) {
      await this.#slice.pause();
      this.#countField(spans, field, rows);
    }
    if (hasAttributes) for (const scope of scopes) this.#countOverflow(spans, scope, rows);
  }

  #countField(spans: Spans, field: Field, { mask, rows, cells, width, first }: CountedRows): void {
    const { codes, codeMax, valueAt, texts } = codesOfRows(spans, field, mask);
    if (codes === undefined) return;
    let counts: ValueCounts | undefined;
    const numberOf = (code: number): number => {
      const isText = texts !== undefined && texts.starts[code]! < texts.ends[code]!;
      const value = isText ? undefined : valueAt(code);
      if (!isText && (value === undefined || isUnsent(field, value))) return notCounted;
      counts ??= this.#countsOf(labelOf(field));
      return isText ? counts.numberOfText(texts.bytes, texts.starts[code]!, texts.ends[code]!) : counts.numberOf(value);
    };
    const known = new Int32Array(codeMax + 1);
    const add = (code: number, cell: number, count: number): void => {
      if (known[code] === 0) known[code] = numberOf(code);
      if (known[code] !== notCounted) counts!.add(sideOf(cell), known[code]!, first + (cell >> 1), count);
    };
    if (known.length * width > 4 * rows.length) {
      // Most attributes are missing in most rows.
      const skipped = valueAt(0) === undefined ? 0 : -1;
      for (let i = 0; i < rows.length; i++) if (codes[rows[i]!] !== skipped) add(codes[rows[i]!]!, cells[rows[i]!]!, 1);
    } else {
      // Neighbouring spans start in few steps, so most rows have a value and a step that others have, too.
      const found = countCells(codes, rows, cells, new Uint32Array(known.length * width), width);
      for (let at = 0; at < found.length; at++) if (found[at]! > 0) add(Math.floor(at / width), at % width, found[at]!);
    }
    this.#forgetRareValues();
  }

  /** Counts the attributes that have no columns. */
  #countOverflow(spans: Spans, scope: Scope, { mask, cells, first }: CountedRows): void {
    visitOverflow(spans, `${scope}_overflow`, mask, (name) => {
      const label = labelOf(attribute(scope, name));
      if (this.#stored.has(label)) return undefined;
      const counts = this.#countsOf(label);
      const known = new Map<number | undefined, number>();
      return (row, value, code) => {
        const number = (code === undefined ? undefined : known.get(code)) ?? counts.numberOf(value());
        known.set(code, number);
        counts.add(sideOf(cells[row]!), number, first + (cells[row]! >> 1));
      };
    });
    this.#forgetRareValues();
  }

  #countsOf(label: string): ValueCounts {
    let counts = this.#counts.get(label);
    if (counts === undefined) {
      if (this.#counts.size >= attributesMax)
        throw new TooManyAttributesError(
          `the spans have more than ${attributesMax} different attributes, too many to compare: narrow the spans down, for instance to one service`,
        );
      counts = new ValueCounts(this.#steps.count);
      this.#counts.set(label, counts);
    }
    return counts;
  }

  #forgetRareValues(): void {
    let sum = 0;
    for (const { bytes } of this.#counts.values()) sum += bytes;
    while (sum > this.#valueBytesMax) {
      const largest = [...this.#counts.values()].reduce((a, b) => (b.bytes > a.bytes ? b : a));
      sum -= largest.bytes;
      largest.forgetRare();
      sum += largest.bytes;
    }
  }

  /** If the series have too many samples, those of the last attributes are left out. */
  finish(): { readonly series: Series[]; readonly isCut: boolean } {
    const { top } = this.#compare;
    let room = Math.floor(samplesMax / this.#steps.count);
    const fitting = [...this.#counts]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .filter(([, { size }]) => {
        room -= 2 * Math.min(size, top + 1);
        return room >= 0;
      });
    return { series: this.#seriesOf(fitting), isCut: fitting.length < this.#counts.size };
  }

  #seriesOf(attributes: readonly (readonly [name: string, counts: ValueCounts])[]): Series[] {
    const { top } = this.#compare;
    return attributes.flatMap(([name, counts]) =>
      sides.flatMap((side): Series[] => {
        const summary = counts.summary(side, top);
        if (summary === undefined) return [];
        const series = (metaType: string, value: Value, samples: Float64Array): Series => ({
          labels: [
            ['__meta_type', metaType],
            [name, value],
          ],
          samples: [...samples],
          exemplars: [],
        });
        return [
          ...summary.values.map(({ value, counts: own }) => series(side, value, own)),
          series(`${side}_total`, undefined, summary.total),
        ];
      }),
    );
  }
}

/** Adds each row to `found`, at its code times `width` plus its cell. */
function countCells(
  codes: Codes,
  rows: Uint32Array,
  cells: Uint32Array,
  found: Uint32Array,
  width: number,
): Uint32Array {
  if (rows.length === cells.length)
    for (let row = 0; row < cells.length; row++) found[Math.imul(codes[row]!, width) + cells[row]!]!++;
  else for (let i = 0; i < rows.length; i++) found[Math.imul(codes[rows[i]!]!, width) + cells[rows[i]!]!]!++;
  return found;
}
