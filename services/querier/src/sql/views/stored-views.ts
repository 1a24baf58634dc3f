import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, currentVersion, isCatalogError, sqlTypesOf, viewSchema } from '@signaldb/iceberg';
import pMap from 'p-map';
import type { ShownColumn } from '../../columns/shown-columns.ts';
import { shownType } from '../../columns/shown-type.ts';
import { readError } from '../../tables/table-reader.ts';

/** A view in the Iceberg catalog. */
export interface StoredView {
  readonly name: string;
  /** Its query. */
  readonly sql: string;
  /** The columns that the view had when it was created. */
  readonly columns: readonly ShownColumn[];
  readonly comment: string | undefined;
  /** Different for each version of the view. */
  readonly version: string;
}

/**
 * Dialects that DuckDB understands correctly. In others, the same text may have another meaning, such as `"a"` in
 * Spark.
 */
const dialects = ['signaldb', 'duckdb', 'ansi', 'sql'];

/** The number of views that are loaded at the same time. */
const loadsAtOnce = 8;

/** The views of the Iceberg catalog, as SQL can use them. */
export class StoredViews {
  readonly #catalog: Catalog;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  async names(tenant: string): Promise<string[]> {
    return this.#catalog.listViews(tenant).catch((error: unknown) => {
      if (isCatalogError(error, 'NoSuchNamespaceException')) return []; // Nothing was written yet.
      throw readError(error);
    });
  }

  /** Throws GrpcError NOT_FOUND, or FAILED_PRECONDITION if SQL can't use the view. */
  async load(tenant: string, name: string): Promise<StoredView> {
    const loaded = await this.#catalog.loadView(tenant, name).catch((error: unknown) => {
      if (!isCatalogError(error, 'NoSuchViewException')) throw readError(error);
      throw new GrpcError(Status.NOT_FOUND, `the view ${name} was dropped`);
    });
    const { metadata, 'metadata-location': version } = loaded;
    const { representations, summary, 'default-namespace': levels } = currentVersion(metadata);
    const refuse = (why: string) => new GrpcError(Status.FAILED_PRECONDITION, `the view ${name} ${why}`);
    const of = (dialect: string) => representations.find((one) => one.dialect.toLowerCase() === dialect);
    const query = dialects.map(of).find((one) => one !== undefined);
    if (!query) {
      const known = representations.map(({ dialect }) => dialect).join(', ');
      throw refuse(`has no query in the dialect duckdb, only in: ${known}; add one with an Iceberg client`);
    }
    if (levels.length > 0 && levels.join('.') !== tenant)
      throw refuse(`reads tables of the namespace ${levels.join('.')}, and yours is ${tenant}`);
    return {
      name,
      sql: query.sql,
      version,
      comment: metadata.properties.comment,
      columns: viewSchema(metadata).fields.map(({ id, name: column, type, doc }) => ({
        name: column,
        fieldId: undefined,
        type: shownType(id, type, sqlTypesOf(summary)).type,
        ...(doc !== undefined && { comment: doc }),
      })),
    };
  }

  /** The views that SQL can use. */
  async list(tenant: string): Promise<StoredView[]> {
    const found = await pMap(
      await this.names(tenant),
      (name) =>
        this.load(tenant, name).catch((error: unknown) => {
          const isUsable = !(error instanceof GrpcError);
          if (isUsable || ![Status.NOT_FOUND, Status.FAILED_PRECONDITION].includes(error.code as never)) throw error;
          return undefined;
        }),
      { concurrency: loadsAtOnce },
    );
    return found.filter((view) => view !== undefined);
  }
}
