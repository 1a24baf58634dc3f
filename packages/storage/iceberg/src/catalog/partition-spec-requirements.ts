import type { NewDataFile } from '../metadata/data-file.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import type { CommitRequest } from './catalog.ts';

/**
 * Partition specs are removed when no file uses them, which moves no branch. If a file of such a spec were added
 * afterwards, nobody could read the table. So a commit that adds files requires that their specs are still there.
 */
export function specRequirements(base: TableMetadata, files: readonly NewDataFile[]): CommitRequest['requirements'] {
  const current = base['default-spec-id'];
  const ids = new Set(files.map((file) => file['spec-id'] ?? current));
  const others = [...ids].filter((id) => id !== current);
  return [
    // The default one can't be removed, and any catalog knows this requirement.
    ...(ids.has(current) ? [{ type: 'assert-default-spec-id' as const, 'default-spec-id': current }] : []),
    ...(others.length > 0 ? [{ type: 'assert-partition-specs' as const, 'spec-ids': others }] : []),
  ];
}

/** Adds these requirements to a request of another client. `specIds` are the partition specs of the manifests that it adds. */
export function requireSpecs<T extends CommitRequest>(request: T, specIds: ReadonlySet<number>): T {
  const { requirements, updates } = request;
  const added = updates.flatMap((update) => (update.action === 'add-spec' ? [update.spec['spec-id']] : []));
  // The catalog assigns the ids of new specs, so clients may leave them out. The files may then be of these specs.
  if (!added.every(Number.isInteger)) return request;
  const ids = [...specIds].filter((id) => !added.includes(id));
  if (ids.length === 0 || requirements.some(({ type }) => type === 'assert-create')) return request;
  return { ...request, requirements: [...requirements, { type: 'assert-partition-specs', 'spec-ids': ids }] };
}
