import type { ObjectStore } from '@signaldb/object-store';

/**
 * Creates a function that converts URIs of a store's former location to its current one. The former location has no
 * trailing slash: `file:///old/warehouse` or `s3://old-bucket/prefix`.
 * @returns a function that returns other URIs unchanged
 */
export function createRelocation(store: ObjectStore, formerRoot: string): (uri: string) => string {
  const former = `${plainUri(formerRoot)}/`;
  const root = store.uri('x').slice(0, -1);
  const present = plainUri(root);
  // If one location is inside the other, the inner one is checked first, so that no URI is converted twice.
  const isInner = present.startsWith(former);
  return (uri) => {
    const plain = plainUri(uri);
    if (!plain.startsWith(former) || (isInner && plain.startsWith(present))) return uri;
    return root + plain.slice(former.length);
  };
}

/** The location for which a metadata file's URI was written: the part before a key that exists in the store now. */
export async function findFormerRoot(
  store: ObjectStore,
  namespace: string,
  location: string,
): Promise<{ readonly formerRoot: string; readonly key: string } | undefined> {
  const folder = `/${namespace}/`;
  for (let at = location.lastIndexOf(folder); at > 0; at = location.lastIndexOf(folder, at - 1)) {
    const key = location.slice(at + 1);
    const isThere = await store.stat(key).then(
      () => true,
      (error: { readonly code?: string }) => {
        if (error.code === 'NOT_FOUND' || error.code === 'INVALID_KEY') return false;
        throw error;
      },
    );
    if (isThere) return { formerRoot: location.slice(0, at), key };
  }
  return undefined;
}

/** Removes differences between equivalent URIs: a local one is reduced to its path. */
function plainUri(uri: string): string {
  return uri.replace(/^file:(\/\/)?(?=\/)/, '').replace(/^s3[an]:/, 's3:');
}
