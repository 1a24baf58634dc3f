// Converts the attributes of rows to sets of labels.
import type { Codes, Column, Columns } from '@signaldb/columns';
import { entriesAt, entryPaths, labelTextOf, listTextAt } from '../rows/cells.ts';
import { labelNameOf } from '../rows/otlp-names.ts';
import { type IndexData, narrow } from './group-index.ts';

type Scope = 'metric' | 'resource';
type Entry = [key: string, value: string];

const overflowPaths = { metric: entryPaths('metric_overflow'), resource: entryPaths('resource_overflow') };

/** The attribute that a column holds, if it is one of this scope. */
function keyOf(scope: Scope, path: string): string | undefined {
  if (scope === 'resource' && path === 'service_name') return 'service.name';
  return path.startsWith(`${scope}.`) && !path.includes('\0') ? path.slice(scope.length + 1) : undefined;
}

/** Whether a column has attributes of a scope. */
export const isAttributePath = (scope: Scope, path: string): boolean =>
  keyOf(scope, path) !== undefined || overflowPaths[scope].includes(path);

const byFirst = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]) => (a < b ? -1 : a > b ? 1 : 0);

/** Converts attributes to labels. The values of keys that give the same name are joined by `;`, in the order of the keys. */
export function labelsOfEntries(entries: readonly Entry[], isVerbatim: boolean): Map<string, string> {
  const labels = new Map<string, string>();
  let previous: string | undefined;
  for (const [key, value] of entries.toSorted(byFirst)) {
    // Of attributes with the same key, the first counts.
    if (key === previous) continue;
    previous = key;
    const name = isVerbatim ? key : labelNameOf(key);
    if (value === '' || name === '' || name === '__name__') continue;
    labels.set(name, labels.has(name) ? `${labels.get(name)};${value}` : value);
  }
  return labels;
}

/** A column of attributes, with the number of the label for each code that was seen, plus 1. */
interface LabelColumn {
  readonly column: Column;
  readonly codes: Codes;
  readonly isList: boolean;
  readonly name: number;
  readonly labels: Int32Array;
}

const identifyingKeys = ['service.name', 'service.namespace', 'service.instance.id'];

/** Collects the label sets of a row group. */
export class LabelSets {
  readonly #columns: Columns;
  readonly #attributes: Readonly<Record<Scope, [key: string, column: Column][]>>;
  /** The attribute columns of points, sorted by their labels' names: translated, and verbatim. */
  readonly #labelColumns: (LabelColumn[] | undefined)[] = [];
  readonly #names = new Map<string, number>();
  /** For each name, the numbers of its labels by their values. */
  readonly #labels: Map<string, number>[] = [];
  readonly #labelNames: number[] = [];
  readonly #values: string[] = [];
  readonly #setSizes = [0];
  readonly #setLabels: number[] = [];

  constructor(columns: Columns) {
    const of = (scope: Scope) =>
      [...columns].flatMap(([path, column]): [string, Column][] => {
        const key = keyOf(scope, path);
        return key === undefined ? [] : [[key, column]];
      });
    this.#columns = columns;
    this.#attributes = { metric: of('metric'), resource: of('resource') };
  }

  /** Adds the set of a point's attributes, and returns its number. */
  addPoint(row: number, isVerbatim: boolean): number {
    const start = this.#setLabels.length;
    const overflow = this.#columns.get(overflowPaths.metric[0])?.lists[0];
    if (overflow?.[row] === overflow?.[row + 1] && this.#addColumns(row, isVerbatim))
      return this.#setSizes.push(this.#setLabels.length - start) - 1;
    this.#setLabels.length = start;
    return this.#add(labelsOfEntries(this.#entries('metric', row), isVerbatim));
  }

  /** Adds the set of a resource, with `job` and `instance`, and that of its `target_info` if it has one. */
  addResource(row: number): { readonly resource: number; readonly target: number | undefined } {
    const entries = this.#entries('resource', row);
    const [name, namespace, instance] = identifyingKeys.map((wanted) => entries.find(([key]) => key === wanted)?.[1]);
    const identity = new Map<string, string>();
    if (name) identity.set('job', namespace ? `${namespace}/${name}` : name);
    if (instance) identity.set('instance', instance);
    const setOf = (own: readonly Entry[]) => this.#add(new Map([...labelsOfEntries(own, false), ...identity]));
    const others = entries.filter(([key]) => !identifyingKeys.includes(key));
    return { resource: setOf(entries), target: identity.size > 0 && others.length > 0 ? setOf(others) : undefined };
  }

  finish(): Pick<IndexData, 'names' | 'values' | 'labelNames' | 'setSizes' | 'setLabels'> {
    return {
      names: [...this.#names.keys()],
      values: this.#values,
      labelNames: narrow(this.#labelNames),
      setSizes: narrow(this.#setSizes),
      setLabels: narrow(this.#setLabels),
    };
  }

  /** The common case, without a text for each row. Returns false if two attributes of the row give the same name. */
  #addColumns(row: number, isVerbatim: boolean): boolean {
    let previous = -1;
    for (const { column, codes, isList, name, labels } of this.#columnsOf(isVerbatim)) {
      let label: number;
      if (isList) label = this.#label(name, listTextAt(column, row));
      else {
        const code = codes[row]!;
        if (code === 0) continue;
        labels[code] ||= this.#label(name, labelTextOf(column.values, code)) + 1;
        label = labels[code]! - 1;
      }
      if (label < 0) continue;
      if (name === previous) return false;
      previous = name;
      this.#setLabels.push(label);
    }
    return true;
  }

  #columnsOf(isVerbatim: boolean): LabelColumn[] {
    this.#labelColumns[Number(isVerbatim)] ??= this.#attributes.metric
      .map(([key, column]) => [isVerbatim ? key : labelNameOf(key), column] as const)
      .filter(([name]) => name !== '' && name !== '__name__')
      .sort(byFirst)
      .map(([name, column]) => ({
        column,
        codes: column.codes,
        isList: column.lists.length > 0,
        name: this.#name(name),
        labels: new Int32Array(column.values.count + 1),
      }));
    return this.#labelColumns[Number(isVerbatim)]!;
  }

  #entries(scope: Scope, row: number): Entry[] {
    const entries: Entry[] = [];
    for (const [key, column] of this.#attributes[scope]) {
      if (column.lists.length > 0) {
        const text = listTextAt(column, row);
        if (text !== '') entries.push([key, text]);
      } else if (column.codes[row] !== 0) entries.push([key, labelTextOf(column.values, column.codes[row]!)]);
    }
    return entries.concat(entriesAt(this.#columns, overflowPaths[scope], row));
  }

  #add(labels: ReadonlyMap<string, string>): number {
    for (const [name, value] of [...labels].sort(byFirst)) this.#setLabels.push(this.#label(this.#name(name), value));
    return this.#setSizes.push(labels.size) - 1;
  }

  #name(name: string): number {
    if (!this.#names.has(name)) this.#names.set(name, this.#labels.push(new Map()) - 1);
    return this.#names.get(name)!;
  }

  /** The number of a label, or -1 for the empty value. */
  #label(name: number, value: string): number {
    if (value === '') return -1;
    const known = this.#labels[name]!.get(value);
    if (known !== undefined) return known;
    this.#labels[name]!.set(value, this.#values.length);
    this.#labelNames.push(name);
    return this.#values.push(value) - 1;
  }
}
