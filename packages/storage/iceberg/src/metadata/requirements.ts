import { badRequest, CatalogError } from '../catalog-error.ts';
import type { Long } from '../json.ts';
import type { TableUpdate } from './metadata-updates.ts';
import type { TableMetadata } from './table-metadata.ts';

/** A condition of a commit. https://iceberg.apache.org/rest-catalog-spec (TableRequirement) */
export type TableRequirement =
  | { readonly type: 'assert-create' }
  | { readonly type: 'assert-table-uuid'; readonly uuid: string }
  | { readonly type: 'assert-ref-snapshot-id'; readonly ref: string; readonly 'snapshot-id': Long | null }
  | { readonly type: 'assert-last-assigned-field-id'; readonly 'last-assigned-field-id': number }
  | { readonly type: 'assert-current-schema-id'; readonly 'current-schema-id': number }
  | { readonly type: 'assert-last-assigned-partition-id'; readonly 'last-assigned-partition-id': number }
  | { readonly type: 'assert-default-spec-id'; readonly 'default-spec-id': number }
  | { readonly type: 'assert-default-sort-order-id'; readonly 'default-sort-order-id': number }
  /** Beyond the specification: the table still has these partition specs. */
  | { readonly type: 'assert-partition-specs'; readonly 'spec-ids': readonly number[] };

/**
 * Throws CommitFailedException for the first requirement that the table doesn't meet. `undefined` means that there is
 * no table.
 */
export function checkRequirements(
  metadata: TableMetadata | undefined,
  requirements: readonly TableRequirement[],
): void {
  for (const requirement of requirements) checkRequirement(metadata, requirement);
}

/**
 * Throws CommitFailedException if a commit removes the snapshot of a branch or tag that it doesn't name. Such a reference
 * was created after the client had looked for them, and would be lost with its rows.
 */
export function checkReferences(
  metadata: TableMetadata,
  {
    requirements,
    updates,
  }: { readonly requirements: readonly TableRequirement[]; readonly updates: readonly TableUpdate[] },
): void {
  const removed = new Set(
    updates.flatMap((update) => (update.action === 'remove-snapshots' ? update['snapshot-ids'] : [])),
  );
  if (removed.size === 0) return;
  const known = new Set([
    ...requirements.flatMap((requirement) => (requirement.type === 'assert-ref-snapshot-id' ? [requirement.ref] : [])),
    ...updates.flatMap((update) => ('ref-name' in update ? [update['ref-name']] : [])),
  ]);
  for (const [name, { type, 'snapshot-id': id }] of Object.entries(metadata.refs)) {
    if (removed.has(id) && !known.has(name))
      throw new CatalogError('CommitFailedException', `Cannot remove snapshot ${id}: the ${type} ${name} refers to it`);
  }
}

type Checks = {
  readonly [T in Exclude<TableRequirement['type'], 'assert-create'>]: (
    metadata: TableMetadata,
    requirement: Extract<TableRequirement, { type: T }>,
  ) => void;
};

const checks: Checks = {
  'assert-table-uuid': (metadata, { uuid }) =>
    expectSame('UUID does not match', String(uuid).toLowerCase(), metadata['table-uuid'].toLowerCase()),
  'assert-ref-snapshot-id': (metadata, { ref, 'snapshot-id': id }) => checkRef(metadata, ref, id ?? null),
  'assert-last-assigned-field-id': (metadata, { 'last-assigned-field-id': id }) =>
    expectSame('last assigned field id changed', id, metadata['last-column-id']),
  'assert-current-schema-id': (metadata, { 'current-schema-id': id }) =>
    expectSame('current schema changed', id, metadata['current-schema-id']),
  'assert-last-assigned-partition-id': (metadata, { 'last-assigned-partition-id': id }) =>
    expectSame('last assigned partition id changed', id, metadata['last-partition-id']),
  'assert-default-spec-id': (metadata, { 'default-spec-id': id }) =>
    expectSame('default partition spec changed', id, metadata['default-spec-id']),
  'assert-default-sort-order-id': (metadata, { 'default-sort-order-id': id }) =>
    expectSame('default sort order changed', id, metadata['default-sort-order-id']),
  'assert-partition-specs': (metadata, { 'spec-ids': ids }) => {
    const known = new Set(metadata['partition-specs'].map((spec) => spec['spec-id']));
    const removed = Array.isArray(ids) ? ids.filter((id) => !known.has(id)) : [ids];
    if (removed.length > 0)
      throw new CatalogError(
        'CommitFailedException',
        `Requirement failed: the table has no partition spec ${removed.join()} any more. Load it again and write the files anew`,
      );
  },
};

function checkRequirement(metadata: TableMetadata | undefined, requirement: TableRequirement): void {
  if (requirement.type === 'assert-create') {
    if (metadata) throw new CatalogError('CommitFailedException', 'Requirement failed: table already exists');
    return;
  }
  if (!Object.hasOwn(checks, requirement.type)) {
    throw badRequest(`Unknown requirement type: ${requirement.type}`);
  }
  if (!metadata) throw new CatalogError('CommitFailedException', 'Requirement failed: the table does not exist');
  const check = checks[requirement.type] as (metadata: TableMetadata, requirement: TableRequirement) => void;
  check(metadata, requirement);
}

function checkRef(metadata: TableMetadata, name: string, expected: Long | null): void {
  const found = metadata.refs[name]?.['snapshot-id'] ?? null;
  if (found === expected) return;
  const kind = metadata.refs[name]?.type ?? 'ref';
  const reason =
    expected === null
      ? `${kind} ${name} was created concurrently`
      : found === null
        ? `${kind} ${name} is missing, expected ${expected}`
        : `${kind} ${name} has changed: expected id ${expected} != ${found}`;
  throw new CatalogError('CommitFailedException', `Requirement failed: ${reason}`);
}

function expectSame(fault: string, expected: unknown, found: unknown): void {
  if (expected === found) return;
  throw new CatalogError('CommitFailedException', `Requirement failed: ${fault}: expected ${expected} != ${found}`);
}
