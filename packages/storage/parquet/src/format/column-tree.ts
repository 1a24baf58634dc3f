// The columns of a file as a tree. It connects Arrow's and Iceberg's schemas with Parquet's flat list of schema
// elements.
import { ConvertedType, PhysicalType, Repetition, type SchemaElement } from './format.ts';

/** The storage type of a leaf. */
export interface LeafType
  extends Pick<SchemaElement, 'type_length' | 'converted_type' | 'logicalType' | 'scale' | 'precision'> {
  readonly physical: number;
}

/**
 * A column or a part of one. Every node is nullable except the keys of maps, because checking required columns is the
 * table's task. So row groups of different files always have the same levels.
 */
export interface ColumnNode {
  readonly name: string;
  readonly kind: 'leaf' | 'struct' | 'list' | 'map';
  /** The fields of a struct, the element of a list, or the key and value of a map. */
  readonly children: readonly ColumnNode[];
  readonly leaf?: LeafType;
  /** Iceberg's field id. */
  readonly fieldId?: number;
  readonly required?: boolean;
}

/** A leaf with its levels, which depend on its position in the tree. */
export interface LeafColumn {
  readonly node: ColumnNode;
  /** The path as in the footer: `['events', 'list', 'element', 'name']`. */
  readonly path: readonly string[];
  readonly maxDefinition: number;
  readonly maxRepetition: number;
}

export const leafTypes = {
  boolean: { physical: PhysicalType.BOOLEAN },
  int32: { physical: PhysicalType.INT32 },
  int64: { physical: PhysicalType.INT64 },
  float: { physical: PhysicalType.FLOAT },
  double: { physical: PhysicalType.DOUBLE },
  string: { physical: PhysicalType.BYTE_ARRAY, converted_type: ConvertedType.UTF8, logicalType: { STRING: {} } },
  binary: { physical: PhysicalType.BYTE_ARRAY },
  date: { physical: PhysicalType.INT32, converted_type: ConvertedType.DATE, logicalType: { DATE: {} } },
  time: {
    physical: PhysicalType.INT64,
    converted_type: ConvertedType.TIME_MICROS,
    logicalType: { TIME: { isAdjustedToUTC: false, unit: { MICROS: {} } } },
  },
  uuid: { physical: PhysicalType.FIXED_LEN_BYTE_ARRAY, type_length: 16, logicalType: { UUID: {} } },
} satisfies Record<string, LeafType>;

/** A timestamp in microseconds, or optionally in nanoseconds, for which there is no converted type. */
export const timestampLeaf = (isAdjustedToUTC: boolean, unit: 'MICROS' | 'NANOS' = 'MICROS'): LeafType => ({
  physical: PhysicalType.INT64,
  ...(unit === 'MICROS' && { converted_type: ConvertedType.TIMESTAMP_MICROS }),
  logicalType: { TIMESTAMP: { isAdjustedToUTC, unit: { [unit]: {} } } },
});

export const fixedLeaf = (typeLength: number): LeafType => ({
  physical: PhysicalType.FIXED_LEN_BYTE_ARRAY,
  type_length: typeLength,
});

/**
 * The storage type that Iceberg's specification requires ("Appendix A: Parquet"): int32 up to 9 digits, int64 up to 18,
 * and otherwise the smallest number of bytes.
 */
export function decimalLeaf(precision: number, scale: number): LeafType {
  const common = {
    converted_type: ConvertedType.DECIMAL,
    logicalType: { DECIMAL: { precision, scale } },
    precision,
    scale,
  };
  if (precision <= 9) return { physical: PhysicalType.INT32, ...common };
  if (precision <= 18) return { physical: PhysicalType.INT64, ...common };
  return {
    physical: PhysicalType.FIXED_LEN_BYTE_ARRAY,
    type_length: Math.ceil((precision * Math.log2(10) + 1) / 8),
    ...common,
  };
}

/** The schema elements for the footer: depth first, below a root. */
export function schemaElements(columns: readonly ColumnNode[]): SchemaElement[] {
  const elements: SchemaElement[] = [{ name: 'schema', num_children: columns.length }];
  const visit = (node: ColumnNode, name: string) => {
    const common = {
      name,
      repetition_type: node.required ? Repetition.REQUIRED : Repetition.OPTIONAL,
      ...(node.fieldId !== undefined && { field_id: node.fieldId }),
    };
    if (node.kind === 'leaf') {
      const { physical, ...details } = node.leaf!;
      elements.push({ ...common, type: physical, ...details });
    } else if (node.kind === 'struct') {
      elements.push({ ...common, num_children: node.children.length });
      for (const child of node.children) visit(child, child.name);
    } else {
      const [converted_type, logicalType] =
        node.kind === 'list' ? [ConvertedType.LIST, { LIST: {} }] : [ConvertedType.MAP, { MAP: {} }];
      elements.push({ ...common, num_children: 1, converted_type, logicalType });
      const names = repeatedNames[node.kind];
      elements.push({ name: names[0]!, repetition_type: Repetition.REPEATED, num_children: node.children.length });
      node.children.forEach((child, i) => {
        visit(child, names[i + 1]!);
      });
    }
  };
  for (const column of columns) visit(column, column.name);
  return elements;
}

/**
 * The names of the repeated group and its members
 * (https://github.com/apache/parquet-format/blob/master/LogicalTypes.md#nested-types).
 */
const repeatedNames = { list: ['list', 'element'], map: ['key_value', 'key', 'value'] };

/** The leaves of the columns, in the order of a row group's column chunks. */
export function leafColumns(columns: readonly ColumnNode[]): LeafColumn[] {
  const leaves: LeafColumn[] = [];
  const visit = (node: ColumnNode, path: readonly string[], definition: number, repetition: number) => {
    const own = definition + (node.required ? 0 : 1);
    if (node.kind === 'leaf') leaves.push({ node, path, maxDefinition: own, maxRepetition: repetition });
    else if (node.kind === 'struct')
      for (const child of node.children) visit(child, [...path, child.name], own, repetition);
    else {
      const names = repeatedNames[node.kind];
      node.children.forEach((child, i) => {
        visit(child, [...path, names[0]!, names[i + 1]!], own + 1, repetition + 1);
      });
    }
  };
  for (const column of columns) visit(column, [column.name], 0, 0);
  return leaves;
}
