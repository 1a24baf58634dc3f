import type { ManifestFile } from '../manifests/manifest-list.ts';
import type { CommitFiles } from './new-snapshot.ts';

/**
 * The manifests that the attempts of one commit share. After a conflict with an append, the next attempt then writes only its
 * manifest list, so it has the same chance to win as an append.
 */
export class ReusedManifests {
  readonly #byContent = new Map<string, readonly ManifestFile[]>();
  readonly #written: string[] = [];
  /** The manifests of each attempt that may be part of the table. */
  readonly #held = new Set<readonly ManifestFile[]>();

  /** Calls `write`, unless an earlier attempt has written the manifests that `content` describes. */
  async get(
    commit: CommitFiles,
    content: unknown,
    write: (commit: CommitFiles) => Promise<ManifestFile[]>,
  ): Promise<readonly ManifestFile[]> {
    const { base } = commit;
    const layout = [base.location, base['format-version'], base['current-schema-id'], base['default-spec-id']];
    const key = JSON.stringify([layout, content]);
    const manifests = this.#byContent.get(key) ?? (await write({ ...commit, written: this.#written }));
    this.#byContent.set(key, manifests);
    return manifests;
  }

  /** Keeps the manifests of an attempt. Call the result if the catalog has clearly rejected it. */
  hold(manifests: readonly ManifestFile[]): () => void {
    this.#held.add(manifests);
    return () => this.#held.delete(manifests);
  }

  /** The paths of those that no attempt holds. */
  get unused(): string[] {
    const used = new Set([...this.#held].flat().map((manifest) => manifest['manifest-path']));
    return this.#written.filter((path) => !used.has(path));
  }
}
