// Names of tables and views. SQL compares them without case, and a table would hide a view of the same name.
import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, isCatalogError } from '@signaldb/iceberg';

/** A table or view whose name is taken. */
export interface TakenName {
  readonly kind: 'table' | 'view';
  readonly name: string;
}

/**
 * The table or view of a tenant that has this name, in whichever case. Undefined if the name is free.
 * @param renamed the table that gets the name. It may keep its name in another case
 */
export async function findTaken(
  catalog: Catalog,
  tenant: string,
  name: string,
  renamed?: string,
): Promise<TakenName | undefined> {
  /** Other engines can create `Orders` beside `orders`. The table whose name is spelled exactly like the wanted one comes first. */
  const findIn = (names: readonly string[]) => {
    const same = names.filter((other) => other !== renamed && other.toLowerCase() === name.toLowerCase());
    return same.find((other) => other === name) ?? same[0];
  };
  const table = findIn(await listed(() => catalog.listTables(tenant)));
  if (table !== undefined) return { kind: 'table', name: table };
  const view = findIn(await listed(() => catalog.listViews(tenant)));
  return view === undefined ? undefined : { kind: 'view', name: view };
}

export const alreadyTaken = ({ kind, name }: TakenName): GrpcError =>
  new GrpcError(Status.ALREADY_EXISTS, `there is a ${kind} "${name}" already (names are compared without case)`);

/** Nothing is listed if nothing was written yet, or if the control plane has a version without views. */
async function listed(names: () => Promise<string[]>): Promise<string[]> {
  try {
    return await names();
  } catch (error) {
    if (isCatalogError(error, 'NoSuchNamespaceException') || isCatalogError(error, 'NoSuchEndpointException'))
      return [];
    throw error;
  }
}
