import type {
  CommitRequest,
  CommitViewRequest,
  CreateTableRequest,
  CreateViewRequest,
  Properties,
  TableRequirement,
  TableUpdate,
} from '@signaldb/iceberg';
import { badRequest, CatalogError, checkSingleSource, type Long, stringifyJson } from '@signaldb/iceberg';

/** Checks for request bodies. Each returns its argument or throws BadRequestException. */
export function expectObject(value: unknown): Record<string, unknown> {
  if (value !== null && typeof value === 'object' && !Array.isArray(value)) return value as Record<string, unknown>;
  throw malformed('an object', value);
}

export function expectArray(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw malformed('a list', value);
}

export function expectText(value: unknown): string {
  if (typeof value === 'string') return value;
  throw malformed('a text', value);
}

export function expectTextMap(value: unknown): Properties {
  return Object.fromEntries(Object.entries(expectObject(value)).map(([key, text]) => [key, expectText(text)]));
}

export function expectIdentifier(value: unknown): { readonly namespace: readonly string[]; readonly name: string } {
  const { namespace, name } = expectObject(value);
  return { namespace: expectArray(namespace).map(expectText), name: expectText(name) };
}

function expectInteger(value: unknown): number {
  if (Number.isSafeInteger(value)) return value as number;
  throw malformed('an integer', value);
}

/** A 64-bit integer. */
function expectLong(value: unknown): Long {
  return typeof value === 'bigint' ? value : expectInteger(value);
}

export function expectCommit(body: Record<string, unknown>): CommitRequest {
  const { requirements, updates } = expectChanges(body);
  for (const { type } of requirements) expectText(type);
  for (const update of updates) checkUpdate(update);
  return {
    requirements: requirements as unknown as TableRequirement[],
    updates: updates as unknown as TableUpdate[],
  };
}

/** Checks the request to create a table. Clients may send null for absent fields. */
export function expectCreateTable(body: Record<string, unknown>): CreateTableRequest {
  const present = withoutNulls(body);
  const optional = Object.entries(createShape).filter(([key]) => key in present);
  checkShape(present, { name: expectText, schema: expectObject, ...Object.fromEntries(optional) });
  return present as unknown as CreateTableRequest;
}

/** Checks the request to create a view. */
export function expectCreateView(body: Record<string, unknown>): CreateViewRequest {
  const present = withoutNulls(body);
  checkShape(present, { name: expectText, schema: expectObject, 'view-version': expectViewVersion });
  if ('location' in present) expectText(present.location);
  return { ...present, properties: expectTextMap(present.properties ?? {}) } as unknown as CreateViewRequest;
}

/** Checks the request to change a view. */
export function expectViewCommit(body: Record<string, unknown>): CommitViewRequest {
  const { requirements, updates } = expectChanges(body);
  for (const requirement of requirements) checkShape(requirement, { type: expectText, uuid: expectText });
  for (const update of updates) checkUpdate(update);
  return { requirements, updates } as unknown as CommitViewRequest;
}

/**
 * Limits of one commit. Each update copies a part of the table's metadata, so the time grows with the square of their
 * number. Some engines remove each snapshot by an update of its own.
 */
const updatesMax = 1000;
const removalsMax = 10_000;

function expectChanges(body: Record<string, unknown>): Record<'requirements' | 'updates', Record<string, unknown>[]> {
  const requirements = expectArray(body.requirements ?? []).map(expectObject);
  const updates = expectArray(body.updates ?? []).map(expectObject);
  const others = updates.filter(({ action }) => !removals.has(action));
  if (others.length > updatesMax || Math.max(updates.length, requirements.length) > removalsMax)
    throw badRequest(
      `The commit has ${updates.length} updates and ${requirements.length} requirements. Up to ${updatesMax} updates are possible, or ${removalsMax} that remove snapshots: put all properties into one update, or send several commits`,
    );
  return { requirements, updates };
}

const removals = new Set<unknown>([
  'remove-snapshots',
  'remove-snapshot-ref',
  'remove-statistics',
  'remove-partition-statistics',
]);

type Shape = Readonly<Record<string, (value: unknown) => unknown>>;

const listOf = (expect: (value: unknown) => unknown) => (value: unknown) => expectArray(value).map(expect);
/** Partition specs and sort orders are checked field by field against the whole schema. */
const fieldsMax = 1000;
const shortListOf = (expect: (value: unknown) => unknown) => (value: unknown) => {
  const { length } = expectArray(value);
  if (length <= fieldsMax) return listOf(expect)(value);
  throw badRequest(`A list of ${length} fields is too long, ${fieldsMax} are possible`);
};
/** Engines can't open a table with other words. */
const matching = (pattern: RegExp, words: string) => (value: unknown) => {
  if (!pattern.test(expectText(value))) throw malformed(words, value);
};
const shaped = (shape: Shape) => (value: unknown) => checkShape(expectObject(value), shape);

const snapshotShape: Shape = {
  'snapshot-id': expectLong,
  'sequence-number': expectInteger,
  'timestamp-ms': expectInteger,
  'manifest-list': expectText,
  summary: shaped({ operation: expectText }),
};
const ofOneColumn = (shape: Shape) => (value: unknown) => {
  checkSingleSource(expectObject(value));
  return shaped(shape)(value);
};
const partitionField = ofOneColumn({ 'source-id': expectInteger, name: expectText, transform: expectText });
const sortField = ofOneColumn({
  'source-id': expectInteger,
  transform: expectText,
  direction: matching(/^(asc|desc)$/i, '"asc" or "desc"'),
  'null-order': matching(/^nulls-(first|last)$/i, '"nulls-first" or "nulls-last"'),
});
const createShape: Shape = {
  'partition-spec': shaped({ fields: shortListOf(partitionField) }),
  'write-order': shaped({ fields: shortListOf(sortField) }),
  location: expectText,
  properties: expectTextMap,
};
const statistics = shaped({ 'snapshot-id': expectLong, 'statistics-path': expectText });

export const expectViewVersion = shaped({
  'version-id': expectInteger,
  'timestamp-ms': expectInteger,
  'schema-id': expectInteger,
  summary: expectTextMap,
  representations: listOf(shaped({ type: expectSqlType, sql: expectText, dialect: expectText })),
  'default-namespace': listOf(expectText),
});

/** The fields that each update needs. Whether it can be applied is checked later. */
const updateShapes: Readonly<Record<string, Shape>> = {
  'assign-uuid': { uuid: expectText },
  'upgrade-format-version': { 'format-version': expectInteger },
  'add-schema': { schema: expectObject },
  'set-current-schema': { 'schema-id': expectInteger },
  'remove-schemas': { 'schema-ids': listOf(expectInteger) },
  'add-spec': { spec: shaped({ fields: shortListOf(partitionField) }) },
  'set-default-spec': { 'spec-id': expectInteger },
  'remove-partition-specs': { 'spec-ids': listOf(expectInteger) },
  'add-sort-order': { 'sort-order': shaped({ fields: shortListOf(sortField) }) },
  'set-default-sort-order': { 'sort-order-id': expectInteger },
  'add-snapshot': { snapshot: shaped(snapshotShape) },
  'set-snapshot-ref': { 'ref-name': expectText, 'snapshot-id': expectLong, type: expectText },
  'remove-snapshots': { 'snapshot-ids': listOf(expectLong) },
  'remove-snapshot-ref': { 'ref-name': expectText },
  'set-location': { location: expectText },
  'set-properties': { updates: expectTextMap },
  'remove-properties': { removals: listOf(expectText) },
  'set-statistics': { statistics },
  'remove-statistics': { 'snapshot-id': expectLong },
  'set-partition-statistics': { 'partition-statistics': statistics },
  'remove-partition-statistics': { 'snapshot-id': expectLong },
  'add-view-version': { 'view-version': expectViewVersion },
  'set-current-view-version': { 'view-version-id': expectInteger },
};

function expectSqlType(value: unknown): void {
  if (expectText(value) !== 'sql') throw malformed('a representation of type "sql"', value);
}

/** Clients may send null for absent fields. */
const withoutNulls = (body: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(Object.entries(body).filter(([, value]) => value !== null));

function checkUpdate(update: Record<string, unknown>): void {
  const action = expectText(update.action);
  if (Object.hasOwn(updateShapes, action)) checkShape(update, updateShapes[action]!);
}

function checkShape(value: Record<string, unknown>, shape: Shape): void {
  for (const [key, expect] of Object.entries(shape)) {
    try {
      expect(value[key]);
    } catch (error) {
      if (error instanceof MalformedRequest) throw new MalformedRequest(`${key}: ${error.problem}`);
      throw error;
    }
  }
}

class MalformedRequest extends CatalogError {
  /** The names of the fields, from the outside to the inside, and what is wrong there. */
  readonly problem: string;

  constructor(problem: string) {
    super('BadRequestException', `Malformed request: ${problem}`);
    this.problem = problem;
  }
}

function malformed(wanted: string, found: unknown): MalformedRequest {
  const shown = found === undefined ? 'nothing' : stringifyJson(found)?.slice(0, 80);
  return new MalformedRequest(`expected ${wanted}, found ${shown}`);
}
