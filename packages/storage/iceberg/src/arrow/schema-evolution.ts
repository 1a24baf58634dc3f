import { isDeepStrictEqual } from 'node:util';
import type { DataType, Field, Schema } from 'apache-arrow';
import { describeClash, nameClash } from '../metadata/unique-names.ts';
import {
  highestFieldId,
  type IcebergSchema,
  type IcebergType,
  isList,
  isMap,
  isStruct,
  type NestedField,
} from '../schema/schema.ts';
import { SchemaError } from '../schema/schema-error.ts';
import { assignFields, icebergTypeOf } from './arrow-schema.ts';

export interface SchemaEvolution {
  /** The combined schema, or `current` itself if nothing has to change. Its schema-id is that of `current`. */
  readonly schema: IcebergSchema;
  readonly changed: boolean;
  readonly lastColumnId: number;
}

/**
 * Combines two schemas, so that the result can hold the rows of both. Columns are added (as optional), types are
 * widened (int → long, float → double, decimals to more digits), and required columns become optional if `wanted`
 * allows nulls or lacks them, unless they are identifier fields. Columns are matched by name and never removed. Throws SchemaError INCOMPATIBLE_CHANGE for
 * different types and for rows without an identifier field, and DUPLICATE_NAME if full names would clash.
 *
 * @param lastColumnId the table's `last-column-id`: ids are never reused, not even those of dropped columns
 */
export function evolveSchema(current: IcebergSchema, wanted: Schema, lastColumnId?: number): SchemaEvolution {
  let lastId = Math.max(lastColumnId ?? 0, highestFieldId(current));
  const identifiers = new Set(current['identifier-field-ids']);

  function evolveFields(own: readonly NestedField[], others: readonly Field[], parent: string): NestedField[] {
    const byName = new Map(others.map((field) => [field.name, field]));
    if (byName.size < others.length)
      throw new SchemaError('DUPLICATE_NAME', `Two fields of one name under "${parent}"`);
    const kept = own.map((field) => evolveField(field, byName.get(field.name), parent));
    const known = new Set(own.map((field) => field.name));
    const added = others.filter((field) => !known.has(field.name));
    return [...kept, ...assignFields(added, () => ++lastId).map((field) => ({ ...field, required: false }))];
  }

  function evolveField(own: NestedField, other: Field | undefined, parent: string): NestedField {
    const path = parent === '' ? own.name : `${parent}.${own.name}`;
    const isKey = identifiers.has(own.id);
    if (isKey && other === undefined)
      throw new SchemaError('INCOMPATIBLE_CHANGE', `Column "${path}" is part of the key, and the rows lack it`);
    const required = own.required && (isKey || (other !== undefined && !other.nullable));
    const type = other === undefined ? own.type : evolveType(own.type, other.type, path);
    return required === own.required && isDeepStrictEqual(type, own.type) ? own : { ...own, required, type };
  }

  function evolveType(own: IcebergType, other: DataType, path: string): IcebergType {
    const target = icebergTypeOf(other, () => 0, path);
    if (isStruct(own) && isStruct(target)) return { ...own, fields: evolveFields(own.fields, other.children, path) };
    if (isList(own) && isList(target)) {
      const element = evolveType(own.element, other.children[0]!.type, `${path}.element`);
      return { ...own, element, ...(own['element-required'] && { 'element-required': target['element-required'] }) };
    }
    if (isMap(own) && isMap(target)) return own;
    const wide = typeof own === 'string' && typeof target === 'string' ? widen(own, target) : undefined;
    if (wide !== undefined) return wide;
    throw new SchemaError('INCOMPATIBLE_CHANGE', `Column "${path}" is ${nameOf(own)} and can't hold ${nameOf(target)}`);
  }

  const fields = evolveFields(current.fields, wanted.fields, '');
  if (fields.every((field, i) => field === current.fields[i]))
    return { schema: current, changed: false, lastColumnId: lastId };
  const clash = nameClash({ type: 'struct', fields }, [current]);
  if (clash !== undefined) throw new SchemaError('DUPLICATE_NAME', `The schema would have ${describeClash(clash)}`);
  return { schema: { ...current, fields }, changed: true, lastColumnId: lastId };
}

const nameOf = (type: IcebergType): string => (typeof type === 'string' ? type : type.type);

const decimalType = /^decimal\((\d+),\s*(\d+)\)$/;

/** The wider of two primitive types, if the specification allows promoting one to the other. */
function widen(a: string, b: string): string | undefined {
  if (a === b || (a === 'uuid' && b === 'fixed[16]')) return a;
  for (const [narrow, wide] of [
    ['int', 'long'],
    ['float', 'double'],
  ]) {
    if ((a === narrow && b === wide) || (a === wide && b === narrow)) return wide;
  }
  const [, precisionA, scaleA] = decimalType.exec(a) ?? [];
  const [, precisionB, scaleB] = decimalType.exec(b) ?? [];
  if (scaleA === undefined || scaleA !== scaleB) return undefined;
  return Number(precisionA) >= Number(precisionB) ? a : b;
}
