import { badRequest, CatalogError, invalid } from '../catalog-error.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { checkSchema, sameFields } from './metadata-validation.ts';
import type { Properties } from './table-metadata.ts';
import { currentVersion, type ViewMetadata, type ViewVersion } from './view-metadata.ts';

/** A change of a view. The id -1 means "the one that this commit added last". https://iceberg.apache.org/rest-catalog-spec (ViewUpdate) */
export type ViewUpdate =
  | { readonly action: 'assign-uuid'; readonly uuid: string }
  | { readonly action: 'upgrade-format-version'; readonly 'format-version': number }
  | { readonly action: 'add-schema'; readonly schema: IcebergSchema }
  | { readonly action: 'set-location'; readonly location: string }
  | { readonly action: 'set-properties'; readonly updates: Properties }
  | { readonly action: 'remove-properties'; readonly removals: readonly string[] }
  | { readonly action: 'add-view-version'; readonly 'view-version': ViewVersion }
  | { readonly action: 'set-current-view-version'; readonly 'view-version-id': number };

export interface CreateViewRequest {
  readonly name: string;
  readonly schema: IcebergSchema;
  readonly 'view-version': ViewVersion;
  readonly location?: string;
  readonly properties?: Properties;
}

export interface CommitViewRequest {
  readonly requirements: readonly { readonly type: 'assert-view-uuid'; readonly uuid: string }[];
  readonly updates: readonly ViewUpdate[];
}

const lastAdded = -1;
const historyProperty = 'version.history.num-entries';
const historyEntries = 10;
/** Old versions are part of the metadata, so a view can't have any number of them. */
const historyEntriesMax = 100;
const dropDialectProperty = 'replace.drop-dialect.allowed';

/** The metadata of a new view. Its only version has the id 1, whatever the request says. Throws CatalogError. */
export function newViewMetadata(
  { schema, 'view-version': version, properties = {} }: CreateViewRequest,
  { uuid, location, nowMs }: { readonly uuid: string; readonly location: string; readonly nowMs: number },
): ViewMetadata {
  const empty: ViewMetadata = {
    'format-version': 1,
    'view-uuid': uuid,
    location,
    'current-version-id': 0,
    versions: [],
    'version-log': [],
    schemas: [],
    properties,
  };
  const first = { ...version, 'version-id': 1, 'schema-id': lastAdded, 'timestamp-ms': nowMs };
  const updates: ViewUpdate[] = [
    { action: 'add-schema', schema },
    { action: 'add-view-version', 'view-version': first },
    { action: 'set-current-view-version', 'view-version-id': lastAdded },
  ];
  return updatedView(empty, updates, nowMs);
}

/** Throws NoSuchViewException, CommitFailedException if a requirement isn't met, or what `updatedView` throws. */
export function commitToView(
  metadata: ViewMetadata,
  { requirements, updates }: CommitViewRequest,
  nowMs: number,
): ViewMetadata {
  for (const { type, uuid } of requirements) {
    if (type !== 'assert-view-uuid') throw badRequest(`Unknown requirement type: ${type}`);
    if (uuid.toLowerCase() !== metadata['view-uuid'].toLowerCase())
      throw new CatalogError(
        'CommitFailedException',
        `Requirement failed: view UUID does not match: expected ${metadata['view-uuid']} != ${uuid}`,
      );
  }
  return updatedView(metadata, updates, nowMs);
}

/**
 * Applies updates in order. Returns the same object if nothing has changed. Throws BadRequestException and
 * ValidationException for invalid updates.
 */
function updatedView(base: ViewMetadata, updates: readonly ViewUpdate[], nowMs: number): ViewMetadata {
  const draft: { -readonly [key in keyof ViewMetadata]: ViewMetadata[key] } = { ...base };
  let schemaId: number | undefined;
  let versionId: number | undefined;
  for (const update of updates) {
    switch (update.action) {
      case 'assign-uuid':
        if (update.uuid !== draft['view-uuid']) throw invalid('Cannot reassign uuid');
        break;
      case 'upgrade-format-version':
        if (update['format-version'] !== 1) throw invalid('Only views of format version 1 are supported');
        break;
      case 'add-schema':
        schemaId = addSchema(update.schema);
        break;
      case 'set-location':
        draft.location = update.location;
        break;
      case 'set-properties':
        draft.properties = { ...draft.properties, ...update.updates };
        break;
      case 'remove-properties':
        draft.properties = Object.fromEntries(
          Object.entries(draft.properties).filter(([key]) => !update.removals.includes(key)),
        );
        break;
      case 'add-view-version':
        versionId = addVersion(update['view-version']);
        break;
      case 'set-current-view-version':
        setCurrent(update['view-version-id']);
        break;
      default:
        throw badRequest(`Update ${(update as { action: string }).action} isn't supported for views`);
    }
  }
  if (sameFields([base], [draft])) return base;
  if (base.versions.length > 0) expectDialects(base, draft);
  return withoutOldVersions(draft);

  function addSchema(schema: IcebergSchema): number {
    checkSchema(schema, 3);
    const known = draft.schemas.find(({ fields }) => sameFields(fields, schema.fields));
    if (known) return known['schema-id'];
    const id = Math.max(-1, ...draft.schemas.map((other) => other['schema-id'])) + 1;
    draft.schemas = [...draft.schemas, { ...schema, type: 'struct', 'schema-id': id }];
    return id;
  }

  function addVersion(given: ViewVersion): number {
    const dialects = given.representations.map(({ dialect }) => dialect.toLowerCase());
    const twice = dialects.find((dialect, i) => dialects.indexOf(dialect) !== i);
    if (twice !== undefined) throw invalid(`Invalid view version: Cannot add multiple queries for dialect ${twice}`);
    if (dialects.length === 0) throw invalid('Invalid view version: it has no query');
    const schema = given['schema-id'] === lastAdded ? schemaId : given['schema-id'];
    if (!draft.schemas.some((known) => known['schema-id'] === schema))
      throw invalid(`Cannot add version with unknown schema: ${schema ?? 'no schema has been added'}`);
    const version = { ...given, 'schema-id': schema! };
    const same = draft.versions.find((known) => sameFields([contentOf(known)], [contentOf(version)]));
    if (same) return same['version-id'];
    const id = Math.max(version['version-id'], ...draft.versions.map((known) => known['version-id'] + 1));
    draft.versions = [...draft.versions, { ...version, 'version-id': id }];
    return id;
  }

  function setCurrent(wanted: number): void {
    const id = wanted === lastAdded ? versionId : wanted;
    if (id === draft['current-version-id']) return;
    const version = draft.versions.find((known) => known['version-id'] === id);
    if (!version) throw invalid(`Cannot set current version to unknown version: ${id ?? 'no version has been added'}`);
    const atMs = id === versionId ? version['timestamp-ms'] : nowMs;
    draft['current-version-id'] = version['version-id'];
    draft['version-log'] = [...draft['version-log'], { 'timestamp-ms': atMs, 'version-id': version['version-id'] }];
  }
}

/** What a version is, apart from its id and its time. */
const contentOf = ({ 'version-id': _id, 'timestamp-ms': _time, ...content }: ViewVersion) => content;

const dialectsOf = (metadata: ViewMetadata): string[] =>
  currentVersion(metadata).representations.map(({ dialect }) => dialect.toLowerCase());

/** Other engines could not read a view any more whose query in their dialect is gone. */
function expectDialects(before: ViewMetadata, after: ViewMetadata): void {
  if (after.properties[dropDialectProperty]?.toLowerCase() === 'true') return;
  const dialects = dialectsOf(after);
  if (dialectsOf(before).every((dialect) => dialects.includes(dialect))) return;
  throw invalid(
    `Cannot replace view due to loss of view dialects (${dropDialectProperty}=false):\nPrevious dialects: [${dialectsOf(before).join(', ')}]\nNew dialects: [${dialects.join(', ')}]`,
  );
}

/** Keeps as many versions as the view's properties say, the current one among them, and the schemas that they use. */
function withoutOldVersions(metadata: ViewMetadata): ViewMetadata {
  const wanted = Number(metadata.properties[historyProperty] ?? historyEntries);
  if (!(wanted > 0)) throw invalid(`${historyProperty} must be positive but was ${wanted}`);
  const current = currentVersion(metadata);
  const others = metadata.versions.filter((version) => version !== current);
  const count = Math.min(Math.floor(wanted), historyEntriesMax) - 1;
  const kept = new Set([current, ...others.slice(Math.max(0, others.length - count))]);
  const versions = metadata.versions.filter((version) => kept.has(version));
  const ids = versions.map((version) => version['version-id']);
  const lastGap = metadata['version-log'].findLastIndex((entry) => !ids.includes(entry['version-id']));
  return {
    ...metadata,
    versions,
    'version-log': metadata['version-log'].slice(lastGap + 1),
    schemas: metadata.schemas.filter((schema) =>
      versions.some((version) => version['schema-id'] === schema['schema-id']),
    ),
  };
}
