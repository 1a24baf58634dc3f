// The names of the attributes that the spans of each group have, for lists of tags.
import { type Column, pathOf, type RowGroup } from '@signaldb/columns';
import { type TextValues, textOf } from '@signaldb/query-kit';
import { namesColumn } from '../run/summary-format.ts';
import { type CodedColumn, Dictionary, wideLimits } from './coded-column.ts';
import type { Grouping } from './grouping.ts';

/** The scope of an attribute in TraceQL. */
export type AttributePlace = 'span' | 'resource' | 'instrumentation' | 'event' | 'link';

/** For each kind of attribute, the prefix of its columns and the columns that list the keys of others. */
export const places: Readonly<Record<AttributePlace, { readonly prefix?: string; readonly keys: string }>> = {
  span: { prefix: 'span.', keys: pathOf('span_overflow', 'key') },
  resource: { prefix: 'resource.', keys: pathOf('resource_overflow', 'key') },
  instrumentation: { prefix: 'scope.', keys: pathOf('scope_overflow', 'key') },
  event: { keys: pathOf('events', 'attributes', 'key') },
  link: { keys: pathOf('links', 'attributes', 'key') },
};

/** The column of each attribute that has its own, by the attribute's name. */
export function ownColumns(place: AttributePlace, paths: Iterable<string>): ReadonlyMap<string, string> {
  const { prefix } = places[place];
  const columns = new Map<string, string>();
  if (prefix === undefined) return columns;
  for (const path of paths) {
    if (path.startsWith(prefix)) columns.set(path.slice(prefix.length), path);
    else if (place === 'resource' && path === 'service_name') columns.set('service.name', path);
  }
  return columns;
}

/** A base group with more names has none in the summary. */
const namesMax = 1000;

/** A column whose value is a JSON array with `PLACE.NAME` for each attribute in the row's base group. */
export async function readNamesColumn(groups: readonly RowGroup[], base: Grouping): Promise<CodedColumn> {
  const names = Array.from({ length: base.count }, () => new Set<string>());
  const counts = new Map<string, Uint32Array>();
  for (let i = 0, at = 0; i < groups.length; at += groups[i++]!.rows) {
    const group = groups[i]!;
    const bases = base.ofRow.subarray(at, at + group.rows);
    for (const place of Object.keys(places) as AttributePlace[]) {
      for (const [name, path] of ownColumns(place, group.leaves.keys())) {
        const tag = `${place}.${name}`;
        if (!counts.has(tag)) counts.set(tag, new Uint32Array(base.count));
        for (const column of (await group.read([path])).values()) countValues(bases, column, counts.get(tag)!);
      }
      for (const column of (await group.read([places[place].keys])).values()) {
        const tags: string[] = [];
        const tagOf = (code: number) => (tags[code] ??= `${place}.${textOf(column.values as TextValues, code)}`);
        if (column.values.kind === 'text') addNames(names, bases, column, tagOf);
      }
    }
  }
  for (const [tag, ofBases] of counts) for (const [i, own] of names.entries()) if (ofBases[i]! > 0) own.add(tag);
  const dictionary = new Dictionary(wideLimits);
  const ofBase = Uint16Array.from(names, (own) =>
    own.size > namesMax ? 0 : (dictionary.codeOf(JSON.stringify([...own].sort())) ?? 0),
  );
  const codes = new Uint16Array(base.ofRow.length).map((_, row) => ofBase[base.ofRow[row]!]!);
  const leftOut = Uint8Array.from(ofBase, (code) => (code === 0 ? 1 : 0));
  return { path: namesColumn, codes, values: dictionary.values, leftOut };
}

/** The base group of each element of a column. */
function basesOfElements(bases: Uint32Array, { lists }: Column): Uint32Array {
  return lists.reduce((outer, offsets) => {
    const inner = new Uint32Array(offsets.at(-1)!);
    for (let item = 0; item < outer.length; item++)
      for (let i = offsets[item]!; i < offsets[item + 1]!; i++) inner[i] = outer[item]!;
    return inner;
  }, bases);
}

function countValues(bases: Uint32Array, column: Column, counts: Uint32Array): void {
  const ofElements = basesOfElements(bases, column);
  const { codes } = column;
  for (let i = 0; i < ofElements.length; i++) if (codes[i] !== 0) counts[ofElements[i]!]!++;
}

function addNames(
  names: readonly Set<string>[],
  bases: Uint32Array,
  keys: Column,
  nameOf: (code: number) => string,
): void {
  const { codes } = keys;
  for (const [i, base] of basesOfElements(bases, keys).entries())
    if (codes[i] !== 0 && names[base]!.size <= namesMax) names[base]!.add(nameOf(codes[i]!));
}
