// Converts the attributes of rows to sets of labels.
import type { Codes, Column, Columns } from '@signaldb/columns';
import { textOfList, textOfValue } from '@signaldb/query-kit/label-values';
import { labelNameOf } from '@signaldb/tables/otlp-names';
import { entriesAt, entryPaths, textAt } from '../rows/cells.ts';
import { type IndexData, narrow } from './group-index.ts';

type Scope = 'metric' | 'resource';
type Entry = [key: string, value: string];

const overflowPaths = { metric: entryPaths('metric_overflow'), resource: entryPaths('resource_overflow') };

/** The attribute that a column holds, if it is one of this scope. */
export function keyOf(scope: Scope, path: string): string | undefined {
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

/** The instrumentation scope is stored as this label of the resource. */
export const scopeLabel = 'otel_scope_name';
/** An attribute of a point that would be replaced by one of these labels gets the prefix `exported_`. */
const reservedNames = ['job', 'instance', 'le', 'quantile'];
const identifyingKeys = ['service.name', 'service.namespace', 'service.instance.id'];
const identifyingNames = identifyingKeys.map(labelNameOf);

const textIn = (column: Column, row: number): string =>
  column.lists.length > 0 ? textOfList(column, row) : textOfValue(column.values, column.codes[row]!);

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
  /** The labels with reserved names of each resource's set, and all labels of the points' sets that have such a name. */
  readonly #reserved = new Map<number, number[]>();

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
    const labels = this.#labelsAt('metric', row, isVerbatim);
    const set = this.#add(labels);
    if (!isVerbatim && labels.some((label) => this.#isReserved(label))) this.#reserved.set(set, labels);
    return set;
  }

  /** A point's set in which the labels are renamed that the resource or the bounds of its metric would replace. */
  withoutClashes(point: number, resource: number, boundLabel: string | undefined): number {
    const labels = this.#reserved.get(point);
    if (!labels) return point;
    const clashes = (label: number) =>
      this.#nameOf(label) === boundLabel ||
      this.#reserved.get(resource)?.some((other) => other !== label && this.#nameOf(other) === this.#nameOf(label));
    if (!labels.some(clashes)) return point;
    const entries = labels.map((label): Entry => {
      let name = this.#nameOf(label);
      if (clashes(label)) while (labels.some((other) => this.#nameOf(other) === name)) name = `exported_${name}`;
      return [name, this.#values[label]!];
    });
    return this.#add(entries.sort(byFirst).map(([name, value]) => this.#label(this.#name(name), value)));
  }

  /** Adds the set of a resource, with `job`, `instance` and its scope, and that of its `target_info` if it has one. */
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
    const nameOf = (label: number) => this.#nameOf(label);
    const addWith = (own: readonly number[], added: readonly number[]) =>
      this.#add(
        own
          .filter((label) => !added.some((other) => nameOf(other) === nameOf(label)))
          .concat(added)
          .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1)),
      );
    const scope = this.#label(this.#name(scopeLabel), textAt(this.#columns.get('scope_name'), row));
    const resource = addWith(labels, scope < 0 ? identity : [...identity, scope]);
    this.#reserved.set(
      resource,
      this.#setLabels
        .slice(this.#setLabels.length - this.#setSizes[resource]!)
        .filter((label) => this.#isReserved(label)),
    );
    const others = labels.filter((label) => !identifyingNames.includes(nameOf(label)));
    return { resource, target: identity.length > 0 && others.length > 0 ? addWith(others, identity) : undefined };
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
      if (isList) label = this.#label(name, textOfList(column, row));
      else {
        const code = codes[row]!;
        if (code === 0) continue;
        labels[code] ||= this.#label(name, textOfValue(column.values, code)) + 1;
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

  #nameOf(label: number): string {
    return this.#nameTexts[this.#labelNames[label]!]!;
  }

  #isReserved(label: number): boolean {
    return reservedNames.includes(this.#nameOf(label));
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
