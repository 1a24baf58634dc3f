import type { ObjectStore } from '@signaldb/object-store';
import { keyInStore } from '@signaldb/object-store';
import type { FlowState } from '../state/state.ts';

/** A table and the URI of its current metadata file. */
export interface TablePointer {
  readonly namespace: string;
  readonly table: string;
  readonly location: string;
}

export function pointersOf(namespaces: FlowState['namespaces']): TablePointer[] {
  return [...namespaces].flatMap(([namespace, { tables }]) =>
    [...tables].map(([table, location]) => ({ namespace, table, location })),
  );
}

/** Whether a URI is within the configured object store. */
export const isIn = (store: ObjectStore, uri: string): boolean => keyInStore(store, uri) !== undefined;
