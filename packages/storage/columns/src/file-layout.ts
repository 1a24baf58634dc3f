import { type ColumnChunks, fileFields, ParquetError, type SchemaElement, schemaLeaves } from '@signaldb/parquet/scan';
import { Cache } from '@signaldb/runtime/cache';
import type { Values } from './column.ts';
import { type Leaf, leafOf } from './leaf.ts';

type Kinds = ReadonlyMap<string, Values['kind']>;

/** The leaf columns of a file. Files with the same schema share one object. */
export interface FileLayout {
  readonly leaves: readonly Leaf[];
  /** The positions of the leaves, by path. */
  readonly byPath: ReadonlyMap<string, number>;
  /** See `RowGroup`. */
  readonly fieldIds: ReadonlyMap<string, number | undefined>;
  /** The kinds of the leaves that have values in a row group, by path. */
  kindsIn(chunks: ColumnChunks): Kinds;
}

/** Row groups of one schema differ in the columns that have no values. */
const kindsMax = 64;

const layouts = new Cache<FileLayout>({ name: 'file-layouts', entriesMax: 64 });
/** Files with other columns still have most of them in common. */
const sharedLeaves = new Cache<Leaf>({ entriesMax: 4096 });

/** Consecutive files mostly share the array of their schema. */
const layoutsOfArrays = new WeakMap<readonly SchemaElement[], FileLayout>();

/** Throws ParquetError if two columns have the same path. */
export function layoutOf(schema: readonly SchemaElement[]): FileLayout {
  if (!layoutsOfArrays.has(schema)) layoutsOfArrays.set(schema, layoutOfElements(schema));
  return layoutsOfArrays.get(schema)!;
}

const layoutOfElements = (schema: readonly SchemaElement[]): FileLayout =>
  layouts.memo(JSON.stringify(schema), () => {
    const leaves = schemaLeaves(schema).map((leaf) => sharedLeaves.memo(JSON.stringify(leaf), () => leafOf(leaf)));
    const byPath = new Map(leaves.map((leaf, i) => [leaf.path, i]));
    const twice = leaves.find(({ path }, i) => byPath.get(path) !== i);
    if (twice) throw new ParquetError(`the file has two columns with the name ${twice.names.join('.')}`);
    const kinds = new Cache<Kinds>({ entriesMax: kindsMax });
    return {
      leaves,
      byPath,
      fieldIds: new Map(fileFields(schema).map(({ name, id }) => [name, id])),
      kindsIn(chunks) {
        let absent = '';
        for (let i = 0; i < leaves.length; i++) if (!chunks.hasValue(i)) absent += `${i} `;
        return kinds.memo(
          absent,
          () =>
            new Map(
              leaves.flatMap(({ path, type }, i) => (type && chunks.hasValue(i) ? [[path, type.kind] as const] : [])),
            ),
        );
      },
    };
  });
