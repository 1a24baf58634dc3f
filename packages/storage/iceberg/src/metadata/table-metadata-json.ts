import { badRequest } from '../catalog-error.ts';
import { parseJson, stringifyJson } from '../json.ts';
import { type IcebergSchema, walkFields } from '../schema/schema.ts';
import { hasWrongChecksum, withChecksum } from './json-checksum.ts';
import { checkSingleSource } from './partition-spec.ts';
import { mainBranch } from './snapshot.ts';
import { unsorted } from './sort-order.ts';
import { noSnapshot, type TableMetadata, unsupportedVersion } from './table-metadata.ts';
import { withUniqueNames } from './unique-names.ts';

/**
 * Reads a metadata file, or the `metadata` of a REST answer. Throws CatalogError (BadRequestException) if it isn't
 * format version 2 or 3, or uses a part of version 3 that isn't supported.
 */
export function parseTableMetadata(text: string): TableMetadata {
  if (hasWrongChecksum(text))
    throw badRequest('The metadata has a wrong checksum. If you have edited the file, delete its last, blank line');
  return asTableMetadata(parseJson(text));
}

/** The specification's types, and others of the same form: `fixed[16]`, `decimal(9, 2)`, `geometry(OGC:CRS84)`. */
const typeName = /^[A-Za-z_]\w*(?:\[\d+\]|\([\w:., -]*\))?$/;

/**
 * Whoever can write a tenant's files can write its metadata. The names of types become part of SQL, which may read more
 * than this tenant's files.
 */
function checkTypeNames(schemas: readonly IcebergSchema[]): void {
  for (const schema of schemas)
    for (const { type, path } of walkFields({ ...schema, type: 'struct' }))
      if (typeof type === 'string' && !typeName.test(type))
        throw badRequest(
          `Invalid schema: ${path.join('.').slice(0, 200)} has the unknown type ${JSON.stringify(type.slice(0, 200))}`,
        );
}

/** Adds fields that other writers may omit, and resolves clashing names. */
export function asTableMetadata(json: unknown): TableMetadata {
  const read = json as Partial<TableMetadata> | null;
  if (
    read === null ||
    typeof read !== 'object' ||
    !Array.isArray(read.schemas) ||
    !Array.isArray(read['partition-specs'])
  ) {
    throw badRequest('Not Iceberg table metadata: schemas or partition-specs are missing');
  }
  const version = read['format-version'];
  if (version !== 2 && version !== 3) throw unsupportedVersion(version);
  checkTypeNames(read.schemas);
  for (const { fields = [] } of [...read['partition-specs'], ...(read['sort-orders'] ?? [])])
    for (const field of fields) checkSingleSource(field);
  const current = read['current-snapshot-id'] ?? noSnapshot;
  const refs = read.refs ?? {};
  return withUniqueNames({
    ...(read as TableMetadata),
    'sort-orders': read['sort-orders'] ?? [unsorted],
    'default-sort-order-id': read['default-sort-order-id'] ?? 0,
    'last-sequence-number': read['last-sequence-number'] ?? 0,
    properties: read.properties ?? {},
    'current-snapshot-id': current,
    snapshots: read.snapshots ?? [],
    'snapshot-log': read['snapshot-log'] ?? [],
    'metadata-log': read['metadata-log'] ?? [],
    refs:
      current !== noSnapshot && !refs[mainBranch]
        ? { ...refs, main: { 'snapshot-id': current, type: 'branch' } }
        : refs,
    statistics: read.statistics ?? [],
    'partition-statistics': read['partition-statistics'] ?? [],
    ...(version === 3 && { 'next-row-id': read['next-row-id'] ?? 0 }),
  });
}

/** The content of a metadata file, with its checksum. */
export const serializeTableMetadata = (metadata: TableMetadata): string => withChecksum(stringifyJson(metadata));
