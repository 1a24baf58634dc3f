import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readStoreRecord } from '@signaldb/iceberg';
import { type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import type { Logger } from '@signaldb/runtime';
import { readIfExists, replaceFile } from '@signaldb/runtime';
import { retry } from '@signaldb/runtime/async';
import { hasOwnState, nodeFile } from '../journal/state-files.ts';

/** The identity of a node among the others. It stays the same as long as the node keeps its folder. */
export interface Identity {
  readonly id: string;
  /**
   * How the node began: `founding` a new control plane with the others; `alone`, with the state of a control plane that ran on one node;
   * or `joining` one that runs.
   */
  readonly start: 'founding' | 'alone' | 'joining';
}

export interface IdentityOptions {
  readonly dir: string;
  /** The name of this node. */
  readonly name: string;
  readonly store: ObjectStore;
  readonly logger: Logger;
}

/**
 * Reads the identity of this node, or decides it on its first start. A node without a folder may have lost it, and with
 * it the votes that it gave. If the object store belongs to a cluster already, the node therefore joins under a new id.
 *
 * A node that begins alone gets a new id too. After a restore, other nodes may still have folders with the former state, and
 * would replace the restored one. But their messages are for the former id, so they are rejected.
 */
export async function openIdentity(options: IdentityOptions): Promise<Identity> {
  const { dir, name } = options;
  const file = join(dir, nodeFile);
  const found = readIfExists(file);
  if (found !== undefined) return JSON.parse(found);
  const newId = `${name}~${randomBytes(4).toString('hex')}`;
  const identity: Identity = hasOwnState(dir)
    ? { id: newId, start: 'alone' }
    : (await isStoreInUse(options))
      ? { id: newId, start: 'joining' }
      : { id: name, start: 'founding' };
  await mkdir(dir, { recursive: true });
  await replaceFile(file, JSON.stringify(identity));
  return identity;
}

async function isStoreInUse({ store, logger }: IdentityOptions): Promise<boolean> {
  function when(error: unknown): boolean {
    if (!(error instanceof ObjectStoreError && error.retryable)) return false;
    logger.warn({ err: error }, 'waiting for the object store');
    return true;
  }
  const read = () => store.ready().then(() => readStoreRecord(store));
  return (await retry(read, { when, backoff: { firstMs: 1000 } })) !== undefined;
}
