import { expect, it } from '@jest/globals';
import type { IcebergSchema } from '../schema/schema.ts';
import { withRenamesCounted } from './column-history.ts';
import { FileProjection } from './file-projection.ts';
import { changedNameMapping, nameMappingProperty } from './name-mapping.ts';
import type { TableMetadata } from './table-metadata.ts';

/** The position of a name is its field id. `-` stands for a dropped field. */
const schemaOf = (names: string, id: number): IcebergSchema => ({
  type: 'struct',
  'schema-id': id,
  fields: [...names].flatMap((name, i) => (name === '-' ? [] : { id: i + 1, name, required: false, type: 'string' })),
});

const withSchemas = (base: Partial<TableMetadata>, names: string, earlier: readonly IcebergSchema[], id: number) =>
  ({
    ...base,
    schemas: [...earlier, schemaOf(names, id)],
    'current-schema-id': id,
    'last-column-id': names.length,
  }) as TableMetadata;

/** The table after each change. Unused schemas are removed at once if the catalog counts renames. */
function versionsOf(history: string, countsRenames: boolean): TableMetadata[] {
  const [first, ...changes] = history.split(' ');
  const versions = [withSchemas({ properties: {} }, first!, [], 0)];
  for (const [i, names] of changes.entries()) {
    const base = versions.at(-1)!;
    const mapping = JSON.stringify(changedNameMapping(base, schemaOf(names, i + 1)));
    const properties = { ...base.properties, [nameMappingProperty]: mapping };
    const changed = withSchemas({ properties }, names, countsRenames ? [] : base.schemas, i + 1);
    versions.push(countsRenames ? withRenamesCounted(base, changed) : changed);
  }
  return versions;
}

const file = { 'file-path': 'a', 'file-size-in-bytes': 1, 'record-count': 1, partition: [] };
const revisionOf = (metadata: TableMetadata) => new FileProjection(metadata, file).revision;

it.each([true, false])('has no revision while columns are only added (renames are counted: %s)', (countsRenames) => {
  expect(versionsOf('a ab abc', countsRenames).map(revisionOf)).toEqual(['', '', '']);
});

it.each(['ab a- a-b', 'ab ac acb', 'ab ba', 'ab a- a-b a-- a--b', 'ab ac acb acd acdb'])(
  'never returns to a revision in the history %s',
  (history) => {
    for (const countsRenames of [true, false]) {
      const revisions = versionsOf(history, countsRenames).map(revisionOf);
      expect(new Set(revisions).size).toBe(revisions.length);
    }
  },
);

it('remembers an uncounted rename when its schemas are removed, and when the property is', () => {
  const base = versionsOf('ab ac acb', false).at(-1)!;
  const pruned = withRenamesCounted(base, { ...base, schemas: base.schemas.slice(-1) });
  expect(revisionOf(pruned)).not.toBe('');
  expect(revisionOf(withRenamesCounted(pruned, { ...pruned, properties: base.properties }))).toBe(revisionOf(pruned));
});
