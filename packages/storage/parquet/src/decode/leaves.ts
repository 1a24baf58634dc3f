// Finds the leaves of a schema and their levels
// (https://github.com/apache/parquet-format/blob/master/LogicalTypes.md#lists).
import { ParquetError } from '../format/footer.ts';
import { ConvertedType, Repetition, type SchemaElement } from '../format/format.ts';

/** A list around a leaf. */
export interface ListLevel {
  /** An element exists if the definition level is at least this. */
  readonly definition: number;
  /** The number of the leaf's names that lead to the list. */
  readonly depth: number;
}

/** A leaf of a schema, with its levels. */
export interface SchemaLeaf {
  /** The path without the extra groups of lists and maps: `['events', 'attributes', 'key']`. */
  readonly names: readonly string[];
  readonly element: SchemaElement;
  readonly maxDefinition: number;
  readonly maxRepetition: number;
  /** The lists around the leaf, outermost first. */
  readonly lists: readonly ListLevel[];
}

/** Levels are stored in bytes. No real table is nested as deeply as this. */
const depthMax = 64;

interface Place {
  readonly names: readonly string[];
  readonly definition: number;
  readonly lists: readonly ListLevel[];
  readonly depth: number;
}

/** The leaves of a footer's schema, in the order of a row group's column chunks. Throws ParquetError. */
export function schemaLeaves(schema: readonly SchemaElement[]): SchemaLeaf[] {
  const leaves: SchemaLeaf[] = [];
  let next = 1;
  const take = (): SchemaElement => {
    const element = schema[next++];
    if (!element) throw new ParquetError('the schema is incomplete');
    return element;
  };

  function visit(element: SchemaElement, place: Place, isNamed: boolean): void {
    if (place.depth > depthMax) throw new ParquetError(`the schema is nested more than ${depthMax} levels deep`);
    const names = isNamed ? [...place.names, element.name] : place.names;
    const repetition = element.repetition_type ?? Repetition.REQUIRED;
    const definition = place.definition + (repetition === Repetition.REQUIRED ? 0 : 1);
    const lists =
      repetition === Repetition.REPEATED ? [...place.lists, { definition, depth: names.length }] : place.lists;
    if (!element.num_children) {
      leaves.push({ names, element, maxDefinition: definition, maxRepetition: lists.length, lists });
      return;
    }
    const below = { names, definition, lists, depth: place.depth + 1 };
    for (let i = 0; i < element.num_children; i++) {
      const child = take();
      const isWrapper = child.repetition_type === Repetition.REPEATED && (isList(element) || isMap(element));
      if (isWrapper) visitWrapper(element, child, below);
      else visit(child, below, true);
    }
  }

  /**
   * The repeated group inside a list or map. Its name isn't part of the path, and neither is the name of a list's only
   * member.
   */
  function visitWrapper(parent: SchemaElement, wrapper: SchemaElement, place: Place): void {
    const isElement = ['array', `${parent.name}_tuple`].includes(wrapper.name);
    if (isMap(parent) || isElement || wrapper.num_children !== 1) {
      visit(wrapper, place, false);
      return;
    }
    const definition = place.definition + 1;
    const lists = [...place.lists, { definition, depth: place.names.length }];
    visit(take(), { ...place, definition, lists, depth: place.depth + 1 }, false);
  }

  for (let i = 0; i < (schema[0]?.num_children ?? 0); i++)
    visit(take(), { names: [], definition: 0, lists: [], depth: 0 }, true);
  return leaves;
}

const isList = ({ converted_type, logicalType }: SchemaElement): boolean =>
  converted_type === ConvertedType.LIST || logicalType?.LIST !== undefined;

/** 2 is MAP_KEY_VALUE, an older name of the same type. */
const isMap = ({ converted_type, logicalType }: SchemaElement): boolean =>
  converted_type === ConvertedType.MAP || converted_type === 2 || logicalType?.MAP !== undefined;
