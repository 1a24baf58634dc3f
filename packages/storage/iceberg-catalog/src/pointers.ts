import type { Properties } from '@signaldb/iceberg';

/** A change of a table's or view's pointer to its metadata file. null means that there is none. */
export interface PointerChange {
  readonly namespace: string;
  readonly table: string;
  readonly expected: string | null;
  readonly next: string | null;
}

/**
 * The catalog's only mutable state. Each call is atomic, and durable once it has returned. A call that throws may still
 * have taken effect.
 */
export interface PointerStore {
  listNamespaces(): Promise<string[]>;
  /** Undefined if the namespace doesn't exist. */
  namespaceProperties(namespace: string): Promise<Properties | undefined>;
  /** Returns false if the namespace already exists. */
  createNamespace(namespace: string, properties: Properties): Promise<boolean>;
  /** Returns false if the namespace doesn't exist. */
  setNamespaceProperties(namespace: string, properties: Properties): Promise<boolean>;
  dropNamespace(namespace: string): Promise<'dropped' | 'missing' | 'not-empty'>;
  /** The location of a table's or view's metadata, or null if there is none of this name. */
  get(namespace: string, table: string): Promise<string | null>;
  /** The locations of the metadata of all tables and views, by their names. Empty if the namespace doesn't exist. */
  entries(namespace: string): Promise<ReadonlyMap<string, string>>;
  /** Moves all pointers or none. Returns false if one of them isn't `expected`, or if its namespace doesn't exist. */
  compareAndSwap(changes: readonly PointerChange[]): Promise<boolean>;
}
