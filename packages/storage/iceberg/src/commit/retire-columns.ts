// Drops columns for which no retained snapshot has a value.
import type { CommitRequest, LoadTableResult } from '../catalog/catalog.ts';
import type { Long } from '../json.ts';
import { createManifestReader, type ManifestReader } from '../manifests/manifest-cache.ts';
import type { DataFile } from '../metadata/data-file.ts';
import { hasDefault, isOwnDataFile } from '../metadata/file-projection.ts';
import { nameMappingProperty, tableNameMapping } from '../metadata/name-mapping.ts';
import {
  joinRanges,
  retiredColumns,
  retiredColumnsProperty,
  retiredIds,
  retiredIdsProperty,
} from '../metadata/retired-columns.ts';
import { currentSchema, snapshotById, type TableMetadata } from '../metadata/table-metadata.ts';
import { formerNames } from '../metadata/unique-names.ts';
import { type NestedField, walkFields } from '../schema/schema.ts';
import { commitWithRetry } from './commit-loop.ts';
import { changeSchema, sameColumns } from './evolve-table.ts';
import { type CommitTarget, snapshotRequirements } from './new-snapshot.ts';

/** Each version of the table's metadata repeats the names. */
const namesKeptMax = 1000;

const idsOf = (column: NestedField): number[] =>
  Array.from(walkFields({ type: 'struct', fields: [column] }), ({ id }) => id);

/** The counts of other engines' files may be incomplete. */
const mayFill = (file: DataFile, ids: readonly number[]): boolean =>
  (file.content === 'data' && !isOwnDataFile(file)) ||
  ids.some(
    (id) =>
      file['equality-ids']?.includes(id) ||
      (file['value-counts']?.get(id) ?? 0) > (file['null-value-counts']?.get(id) ?? 0),
  );

/** Finds the columns of one table that no file fills. It remembers what it has read, so repeated searches are cheap. */
export class UnfilledColumns {
  /** For each column's id, a snapshot that has values of it. */
  readonly #filledIn = new Map<number, Long>();
  /** The manifests that have no values of the last search's result. */
  #empty = { ids: new Set<number>(), manifests: new Set<string>() };

  /** Those of some columns that can be retired. */
  async among(
    metadata: TableMetadata,
    isWanted: (name: string) => boolean,
    reader: ManifestReader,
  ): Promise<NestedField[]> {
    for (const [id, snapshotId] of this.#filledIn) if (!snapshotById(metadata, snapshotId)) this.#filledIn.delete(id);
    const needed = neededIds(metadata);
    let left = currentSchema(metadata).fields.filter(
      (column) => isWanted(column.name) && !hasDefault(column) && !this.#filledIn.has(column.id),
    );
    left = left.filter((column) => !idsOf(column).some((id) => needed.has(id)));
    const manifests = new Set(left.every(({ id }) => this.#empty.ids.has(id)) ? this.#empty.manifests : []);
    for (const snapshot of metadata.snapshots.toReversed()) {
      if (left.length === 0) break;
      for (const manifest of await reader.list(snapshot, metadata)) {
        if (left.length === 0 || manifests.has(manifest['manifest-path'])) continue;
        const entries = await reader.entries(manifest, metadata, left.flatMap(idsOf));
        const files = entries.filter(({ status }) => status !== 'deleted').map(({ file }) => file);
        for (const column of left) {
          const ids = idsOf(column);
          if (files.some((file) => mayFill(file, ids))) this.#filledIn.set(column.id, snapshot['snapshot-id']);
        }
        left = left.filter(({ id }) => !this.#filledIn.has(id));
        manifests.add(manifest['manifest-path']);
      }
    }
    this.#empty = { ids: new Set(left.map(({ id }) => id)), manifests: left.length > 0 ? manifests : new Set() };
    return left;
  }

  /** Retires what `among` finds in the version of the table that the commit is based on. Throws CatalogError. */
  async retire(target: CommitTarget, isWanted: (name: string) => boolean): Promise<LoadTableResult> {
    const reader = target.reader ?? createManifestReader({ store: target.store, cacheBytesMax: 0 });
    const { committed: _, ...result } = await commitWithRetry({
      ...target,
      namespace: target.ns,
      prepare: async (base) => {
        const columns = await this.among(base, isWanted, reader);
        return columns.length > 0 ? { request: retirement(base, columns) } : undefined;
      },
    });
    return result;
  }
}

/** The fields that the table's keys, partitions, sort orders and former names refer to. */
const neededIds = (metadata: TableMetadata): Set<number> =>
  new Set([
    ...(currentSchema(metadata)['identifier-field-ids'] ?? []),
    ...[...metadata['partition-specs'], ...metadata['sort-orders']].flatMap(({ fields }) =>
      fields.map((field) => field['source-id']),
    ),
    ...Object.keys(formerNames(metadata)).map(Number),
  ]);

function retirement(base: TableMetadata, columns: readonly NestedField[]): CommitRequest {
  const before = currentSchema(base);
  const ids = new Set<number | undefined>(columns.map(({ id }) => id));
  const schema = { ...before, fields: before.fields.filter(({ id }) => !ids.has(id)) };
  const names = [...retiredColumns(base), ...columns.map(({ name, type }) => [name, type])];
  const ranges = joinRanges([...retiredIds(base), ...columns.flatMap(idsOf).map((id) => [id, id] as const)]);
  const updates = {
    [nameMappingProperty]: JSON.stringify(tableNameMapping(base).filter((entry) => !ids.has(entry['field-id']))),
    [retiredColumnsProperty]: JSON.stringify(names.slice(-Math.max(namesKeptMax, columns.length))),
    [retiredIdsProperty]: ranges.map((range) => range.join('-')).join(),
  };
  return {
    requirements: [...sameColumns(base), ...snapshotRequirements(base, [])],
    updates: [...changeSchema(base, schema, base['last-column-id']), { action: 'set-properties', updates }],
  };
}
