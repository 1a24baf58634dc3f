import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Catalog, isCatalogError } from '@signaldb/iceberg';
import { schemaText, type TableDescription } from '@signaldb/protocol';
import { Cache } from '@signaldb/runtime/cache';
import { isStagedName, signalTableOf, signalTables } from '@signaldb/tables';
import { Field, Schema } from 'apache-arrow';
import pMap from 'p-map';
import { type ShownColumn, shownColumns } from '../../columns/shown-columns.ts';
import type { TableOverview } from '../../tables/table-overview.ts';
import { readError, type TableReader } from '../../tables/table-reader.ts';
import { builtinViewOf } from '../builtins/builtins.ts';
import { catalogName } from '../builtins/catalog-name.ts';
import { type BuiltinView, builtinViews } from '../builtins/views.ts';
import { announcedTable, announcementText } from '../schemas/announcement.ts';
import { allUsed } from '../schemas/used-columns.ts';
import type { StoredView, StoredViews } from '../views/stored-views.ts';
import type { ArrowTypes } from './arrow-types.ts';

/** A table and its columns as SQL shows them. */
export interface ListedTable extends TableOverview {
  readonly type: 'TABLE' | 'VIEW';
  readonly shown: readonly ShownColumn[];
  /** Whether SQL can write to it. */
  readonly isWritable: boolean;
  /** The query, if it is a view of the catalog. */
  readonly definition?: string;
  /** See `announcementText`. Only for a view of the catalog; for the others it follows from their columns. */
  readonly announcement?: string;
}

export interface TableListOptions {
  readonly catalog: Catalog;
  readonly reader: TableReader;
  readonly views: StoredViews;
  readonly types: ArrowTypes;
  /** For accounts with selectors: lists only the signals' tables, without their sizes, and the built-in views. */
  readonly isRestricted?: boolean;
}

/** Lists the existing tables without opening their files. */
export class TableList {
  readonly #options: TableListOptions;
  /** A cache of encoded schemas and announcements, because clients often ask for all tables. */
  readonly #schemas = new Cache<string>({ name: 'sql-schemas', bytesMax: 32 << 20 });

  constructor(options: TableListOptions) {
    this.#options = options;
  }

  /** The signals' tables, which exist before their first row, and those of the catalog. */
  async names(tenant: string): Promise<string[]> {
    const own = await this.#options.catalog.listTables(tenant).catch((error: unknown) => {
      if (isCatalogError(error, 'NoSuchNamespaceException')) return [];
      throw readError(error);
    });
    return [...new Set([...signalTables.map(({ name }) => name), ...own.filter((name) => !isStagedName(name))])];
  }

  /** All tables by name, the built-in views, and those of the catalog. With `wanted`, only that table. */
  async list(tenant: string, wanted?: string): Promise<ListedTable[]> {
    const { reader, isRestricted } = this.#options;
    const names = isRestricted ? signalTables.map(({ name }) => name) : await this.names(tenant);
    const overviews = await reader.overview(tenant, names.filter((name) => name === (wanted ?? name)).sort());
    const tables = overviews.map((table): ListedTable => {
      const isWritable = signalTableOf(table.name) === undefined;
      return {
        ...table,
        ...(isRestricted && { rows: -1, bytes: -1 }),
        type: 'TABLE',
        shown: shownColumns(table.name, table.columns),
        isWritable,
      };
    });
    if (wanted !== undefined) return tables;
    const taken = new Set(tables.map(({ name }) => name.toLowerCase()));
    const views = builtinViews.filter(({ name }) => !taken.has(name)).flatMap((view) => listedView(view, tables));
    for (const { name } of views) taken.add(name);
    const stored = isRestricted
      ? []
      : (await this.#options.views.list(tenant)).filter(({ name }) => !taken.has(name.toLowerCase()));
    return [...tables, ...views, ...stored.map(listedStoredView)].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Describes the tables of a tenant for clients. */
  async describe(tenant: string, tables: readonly ListedTable[]): Promise<TableDescription[]> {
    return pMap(
      tables,
      async (table) => ({
        name: table.name,
        type: table.type,
        schema: await this.#schemaOf(tenant, table),
        rows: table.rows,
        bytes: table.bytes,
        primaryKey: table.primaryKey,
        comment: table.comment ?? null,
        announcement: await this.#announcementOf(tenant, table, tables),
      }),
      { concurrency: 1 },
    );
  }

  async #announcementOf(tenant: string, table: ListedTable, all: readonly ListedTable[]): Promise<string | undefined> {
    if (table.definition !== undefined) return table.announcement;
    const read = table.type === 'TABLE' ? table : all.find(({ name }) => name === builtinViewOf(table.name)!.reads)!;
    return this.#cached([tenant, read.name, 'announcement', read.version], async () =>
      announcementText({ tables: [announcedTable(read, allUsed)], views: [] }),
    );
  }

  #cached(key: readonly unknown[], make: () => Promise<string>): Promise<string> {
    return this.#schemas.load(JSON.stringify(key), make, ({ length }) => length);
  }

  #schemaOf(tenant: string, table: ListedTable): Promise<string> {
    return this.#cached([tenant, table.name, table.type, table.version], async () => {
      // This takes a while for thousands of columns, so other work gets its turn in between.
      await nextTurn();
      const fields: Field[] = [];
      for (const column of table.shown) {
        const type = await this.#options.types.of(column.type);
        fields.push(new Field(column.name, type, column.isRequired !== true, columnMetadata(tenant, table, column)));
      }
      return schemaText(new Schema(fields));
    });
  }
}

/** What all views have in common. */
const anyView = { type: 'VIEW', columns: [], primaryKey: [], rows: -1, bytes: -1, isWritable: false } as const;

function listedView(view: BuiltinView, tables: readonly ListedTable[]): ListedTable[] {
  const table = tables.find(({ name }) => name === view.reads);
  if (table === undefined) return [];
  return [
    { ...anyView, name: view.name, version: table.version, shown: view.columns(table.shown), comment: view.comment },
  ];
}

const listedStoredView = ({ name, version, sql, columns, comment }: StoredView): ListedTable => ({
  ...anyView,
  name,
  version,
  shown: columns,
  comment,
  definition: sql,
});

/**
 * The metadata of a column in Flight SQL, in addition to its type. https://arrow.apache.org/docs/format/FlightSql.html
 */
function columnMetadata(tenant: string, table: ListedTable, { type, comment }: ShownColumn): Map<string, string> {
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(type) ?? [];
  const facts: Readonly<Record<string, string | undefined>> = {
    CATALOG_NAME: catalogName,
    SCHEMA_NAME: tenant,
    TABLE_NAME: table.name,
    TYPE_NAME: type,
    PRECISION: precision,
    SCALE: scale,
    IS_AUTO_INCREMENT: '0',
    IS_CASE_SENSITIVE: type === 'VARCHAR' ? '1' : '0',
    IS_READ_ONLY: table.isWritable ? '0' : '1',
    IS_SEARCHABLE: '1',
    REMARKS: comment,
  };
  return new Map(
    Object.entries(facts).flatMap(([key, value]) => (value === undefined ? [] : [[`ARROW:FLIGHT:SQL:${key}`, value]])),
  );
}
