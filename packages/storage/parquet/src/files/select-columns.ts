import { ParquetError } from '../format/footer.ts';
import type { SchemaElement } from '../format/format.ts';
import type { ConcatPart } from './concat.ts';

/** The name that a column has now, or a field within one; undefined if it was dropped. */
export type NameOf = (element: SchemaElement, isColumn: boolean) => string | undefined;

/**
 * A file for `concatFiles` whose columns and the fields within them have other names, because its table was changed since the file was written. What was
 * dropped is left out. Throws ParquetError if nothing is left of a column that is still there: its values would be null.
 */
export function selectColumns(part: ConcatPart, nameOf: NameOf): ConcatPart {
  const { footer, pages } = part;
  const selected = selectElements(footer.schema, nameOf);
  if (selected === undefined) return part;
  const { schema, paths } = selected;
  const isKept = (_: unknown, leaf: number) => paths[leaf] !== undefined;
  return {
    ...part,
    footer: {
      ...footer,
      schema,
      row_groups: footer.row_groups.map((group) => ({
        ...group,
        columns: group.columns
          .map((chunk, leaf) => ({
            ...chunk,
            meta_data: { ...chunk.meta_data, path_in_schema: [...(paths[leaf] ?? [])] },
          }))
          .filter(isKept),
      })),
    },
    ...(pages && { pages: pages.map((group) => group.filter(isKept)) }),
  };
}

interface SelectedElements {
  readonly schema: SchemaElement[];
  /** The new path of each leaf of the file; undefined where it is left out. */
  readonly paths: readonly (readonly string[] | undefined)[];
}

/** Undefined if all names stay. */
function selectElements(elements: readonly SchemaElement[], nameOf: NameOf): SelectedElements | undefined {
  const schema: SchemaElement[] = [];
  const paths: (readonly string[] | undefined)[] = [];
  let isChanged = false;
  let next = 0;
  /** Passes an element with all that is in it. Answers whether it is kept. */
  const visit = (above: readonly string[] | undefined): boolean => {
    const element = elements[next++]!;
    const isRoot = next === 1;
    const name = isRoot ? element.name : above && nameOf(element, above.length === 0);
    const path = isRoot ? [] : name === undefined ? undefined : [...above!, name];
    isChanged ||= name !== element.name;
    const place = path && schema.push({ ...element, name: name! }) - 1;
    if (!element.num_children) {
      paths.push(path);
      return path !== undefined;
    }
    let kept = 0;
    for (let child = 0; child < element.num_children; child++) if (visit(path)) kept++;
    if (place === undefined) return false;
    if (kept === 0 && !isRoot) throw new ParquetError(`all fields within ${path!.join('.')} were dropped since`);
    schema[place] = { ...schema[place]!, num_children: kept };
    return true;
  };
  visit(undefined);
  return isChanged ? { schema, paths } : undefined;
}
