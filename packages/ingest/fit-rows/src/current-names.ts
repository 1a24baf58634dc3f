// A client continues to use the names that a table had when its stream began. Field ids show the current names of the
// same columns, and of the fields within them.
import { fieldIdOf } from '@signaldb/iceberg';
import { type DataType, type Field, List, Map_, Struct, Type } from 'apache-arrow';
import { MisfitError } from './misfit-error.ts';

/** The fields that a client means by their names. Undefined for those that the table didn't have. */
export type MeantFields = (name: string) => Field | undefined;

/** Finds fields by name like `fitBatch`, which also accepts another case. */
export function fieldsByName(fields: readonly Field[]): MeantFields {
  const exact = new Map(fields.map((field) => [field.name, field]));
  const folded = new Map(fields.map((field) => [field.name.toLowerCase(), field]));
  return (name) => exact.get(name) ?? folded.get(name.toLowerCase());
}

/**
 * Returns fields with their names in `now`, or the same array if no name has changed.
 * @throws MisfitError for a field that was dropped
 */
export function withCurrentNames(
  fields: readonly Field[],
  meant: MeantFields,
  now: readonly Field[],
): readonly Field[] {
  const names = new Map(namesById(now));
  const renamed = (some: readonly Field[], of: MeantFields, path: string): readonly Field[] => {
    const found = some.map((field) => {
      const column = of(field.name);
      if (column === undefined) return field;
      const name = names.get(fieldIdOf(column));
      if (name === undefined)
        throw new MisfitError(
          `column "${path}${field.name}" was dropped since this write began: begin another one without it`,
        );
      const type = renamedWithin(field.type, column.type, `${path}${field.name}.`);
      return name === field.name && type === field.type ? field : field.clone({ name, type });
    });
    return found.every((field, i) => field === some[i]) ? some : found;
  };
  const renamedWithin = (type: DataType, column: DataType, path: string): DataType => {
    if (type.typeId !== column.typeId) return type;
    if (type.typeId === Type.Struct) {
      const parts = renamed(type.children, fieldsByName(column.children), path);
      return parts === type.children ? type : new Struct([...parts]);
    }
    if (type.typeId !== Type.List && type.typeId !== Type.Map) return type;
    const [element] = type.children as [Field];
    const inner = renamedWithin(element.type, column.children[0]!.type, path);
    if (inner === element.type) return type;
    const changed = element.clone({ type: inner });
    return type.typeId === Type.List ? new List(changed) : new Map_(changed as never);
  };
  return renamed(fields, meant, '');
}

const namesById = (fields: readonly Field[]): [id: number | undefined, name: string][] =>
  fields.flatMap((field) => [[fieldIdOf(field), field.name], ...namesById(field.type.children ?? [])]);
