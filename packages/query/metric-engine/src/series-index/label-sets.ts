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
const identifyingNames = identifyingKeys.map(labelNameOf);

function textIn(column: Column, row: number): string {
  if (column.lists.length > 0) return listTextAt(column, row);
  return column.codes[row] === 0 ? '' : labelTextOf(column.values, column.codes[row]!);
}

/** Collects the label sets of a row group. */
export class LabelSets {
  readonly #columns: Columns;
  readonly #attributes: Readonly<Record<Scope, [key: string, column: Column][]>>;
  /** Attribute columns, sorted by their labels' names: of resources, and of points verbatim and translated. */
  readonly #labelColumns: (LabelColumn[] | undefined)[] = [];
  readonly #identifying: readonly (readonly [key: string, column: Column | undefined])[];
  readonly #names = new Map<string, number>();
  readonly #nameTexts: string[] = [];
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
    this.#identifying = identifyingKeys.map((key) => [
      key,
      this.#attributes.resource.find(([own]) => own === key)?.[1],
    ]);
  }

  /** Adds the set of a point's attributes, and returns its number. */
  addPoint(row: number, isVerbatim: boolean): number {
    return this.#add(this.#labelsAt('metric', row, isVerbatim));
  }

  /** Adds the set of a resource, with `job` and `instance`, and that of its `target_info` if it has one. */
  addResource(row: number): { readonly resource: number; readonly target: number | undefined } {
    const labels = this.#labelsAt('resource', row, false);
    const overflow = entriesAt(this.#columns, overflowPaths.resource, row);
    const [name, namespace, instance] = this.#identifying.map(
      ([key, column]) => (column && textIn(column, row)) || overflow.find((entry) => entry[0] === key)?.[1],
    );
    const job = name && namespace ? `${namespace}/${name}` : name;
    const identity = [
      this.#label(this.#name('job'), job ?? ''),
      this.#label(this.#name('instance'), instance ?? ''),
    ].filter((label) => label >= 0);
    const nameOf = (label: number) => this.#nameTexts[this.#labelNames[label]!]!;
    const withIdentity = (own: readonly number[]) =>
      this.#add(
        own
          .filter((label) => !identity.some((other) => nameOf(other) === nameOf(label)))
          .concat(identity)
          .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1)),
      );
    const others = labels.filter((label) => !identifyingNames.includes(nameOf(label)));
    return {
      resource: withIdentity(labels),
      target: identity.length > 0 && others.length > 0 ? withIdentity(others) : undefined,
    };
  }

  finish(): Pick<IndexData, 'names' | 'values' | 'labelNames' | 'setSizes' | 'setLabels'> {
    return {
      names: this.#nameTexts,
      values: this.#values,
      labelNames: narrow(new Uint32Array(this.#labelNames)),
      setSizes: narrow(new Uint32Array(this.#setSizes)),
      setLabels: narrow(new Uint32Array(this.#setLabels)),
    };
  }

  /** The labels for the attributes of a row, sorted by name. */
  #labelsAt(scope: Scope, row: number, isVerbatim: boolean): number[] {
    const overflow = this.#columns.get(overflowPaths[scope][0])?.lists[0];
    const inColumns =
      overflow?.[row] === overflow?.[row + 1] && this.#inColumns(this.#columnsOf(scope, isVerbatim), row);
    if (inColumns) return inColumns;
    const own = this.#attributes[scope]
      .map(([key, column]): Entry => [key, textIn(column, row)])
      .filter(([, text]) => text !== '');
    const labels = labelsOfEntries(own.concat(entriesAt(this.#columns, overflowPaths[scope], row)), isVerbatim);
    return [...labels].sort(byFirst).map(([name, value]) => this.#label(this.#name(name), value));
  }

  /** The common case, without a text for each row. Returns nothing if two attributes of the row give the same name. */
  #inColumns(columns: readonly LabelColumn[], row: number): number[] | undefined {
    const found: number[] = [];
    let previous = -1;
    for (const { column, codes, isList, name, labels } of columns) {
      let label: number;
      if (isList) label = this.#label(name, listTextAt(column, row));
      else {
        const code = codes[row]!;
        if (code === 0) continue;
        labels[code] ||= this.#label(name, labelTextOf(column.values, code)) + 1;
        label = labels[code]! - 1;
      }
      if (label < 0) continue;
      if (name === previous) return undefined;
      previous = name;
      found.push(label);
    }
    return found;
  }

  #columnsOf(scope: Scope, isVerbatim: boolean): LabelColumn[] {
    const place = scope === 'resource' ? 0 : isVerbatim ? 1 : 2;
    this.#labelColumns[place] ??= this.#attributes[scope]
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
    return this.#labelColumns[place];
  }

  #add(labels: readonly number[]): number {
    for (const label of labels) this.#setLabels.push(label);
    return this.#setSizes.push(labels.length) - 1;
  }

  #name(name: string): number {
    if (!this.#names.has(name)) {
      this.#names.set(name, this.#nameTexts.push(name) - 1);
      this.#labels.push(new Map());
    }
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
