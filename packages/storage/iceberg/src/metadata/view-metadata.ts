import { badRequest } from '../catalog-error.ts';
import { parseJson, stringifyJson } from '../json.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import type { Properties } from './table-metadata.ts';

/** A view's query in one dialect of SQL. */
export interface ViewRepresentation {
  readonly type: 'sql';
  readonly sql: string;
  readonly dialect: string;
}

export interface ViewVersion {
  readonly 'version-id': number;
  readonly 'timestamp-ms': number;
  readonly 'schema-id': number;
  readonly summary: Properties;
  readonly representations: readonly ViewRepresentation[];
  /** The catalog of names in the query that have none. */
  readonly 'default-catalog'?: string;
  /** The namespace of names in the query that have none. */
  readonly 'default-namespace': readonly string[];
}

/** Objects are never changed. https://iceberg.apache.org/view-spec/#view-metadata */
export interface ViewMetadata {
  readonly 'format-version': 1;
  readonly 'view-uuid': string;
  readonly location: string;
  readonly 'current-version-id': number;
  readonly versions: readonly ViewVersion[];
  readonly 'version-log': readonly { readonly 'timestamp-ms': number; readonly 'version-id': number }[];
  readonly schemas: readonly IcebergSchema[];
  readonly properties: Properties;
}

export function currentVersion(metadata: ViewMetadata): ViewVersion {
  return metadata.versions.find((version) => version['version-id'] === metadata['current-version-id'])!;
}

/** The columns that a view had when its current version was made. */
export function viewSchema(metadata: ViewMetadata): IcebergSchema {
  const id = currentVersion(metadata)['schema-id'];
  return metadata.schemas.find((schema) => schema['schema-id'] === id)!;
}

/** The names of views' metadata files end with this, which tells them from those of tables. */
const viewFileEnd = '.view.json';
export const isViewFile = (location: string): boolean => location.endsWith(viewFileEnd);

/** Throws BadRequestException if the text isn't view metadata of format version 1. */
export function parseViewMetadata(text: string): ViewMetadata {
  const read = parseJson(text) as Partial<ViewMetadata> | null;
  const isView =
    read !== null &&
    typeof read === 'object' &&
    read['format-version'] === 1 &&
    typeof read['view-uuid'] === 'string' &&
    typeof read.location === 'string' &&
    Array.isArray(read.schemas) &&
    Array.isArray(read.versions) &&
    read.versions.some((version) => version?.['version-id'] === read['current-version-id']);
  if (!isView) throw badRequest('Not Iceberg view metadata of format version 1');
  return { ...(read as ViewMetadata), 'version-log': read['version-log'] ?? [], properties: read.properties ?? {} };
}

export const viewFormat = {
  parse: parseViewMetadata,
  serialize: (view: ViewMetadata) => stringifyJson(view),
  end: viewFileEnd,
};
