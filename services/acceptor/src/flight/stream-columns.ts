import { fieldsByName, type MeantFields, MisfitError, withCurrentNames } from '@signaldb/fit-rows';
import { recordBatchOf } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { icebergToArrowSchema } from '@signaldb/iceberg';
import { type RecordBatch, Schema } from 'apache-arrow';
import type { UserTable } from '../user-tables/user-tables.ts';

/** Which columns of a table the names in a schema refer to. */
interface Binding {
  /** The columns by the names that they had when the schema arrived. */
  readonly meant: MeantFields;
  /** Whether the client named a version of the table's schema that the table no longer has. */
  readonly isExpired: boolean;
  /** The schema with the names that these columns have in a version of the table. */
  now: { readonly table: UserTable; readonly schema: Schema } | undefined;
}

/**
 * How many versions of schemas a stream may name that its tables don't have. There are a few if tables are replaced by
 * others of the same name. Each is remembered, and makes the acceptor load the table again.
 */
const unknownVersionsMax = 1000;

/**
 * The columns of the batches in one stream. A client announces its schema once, and refers to the columns that the
 * table has at that moment. If columns are renamed later, the batches still go to the same columns. If they were
 * matched only by name, values could end up in the wrong columns.
 */
export class StreamColumns {
  readonly #sinceMs = new WeakMap<Schema, number>();
  readonly #bindings = new WeakMap<Schema, Map<string, Binding>>();
  #unknownVersions = 0;

  /** When a schema arrived, by `performance.now()`. The table must have been loaded after that. */
  sinceMs(schema: Schema): number {
    const known = this.#sinceMs.get(schema) ?? performance.now();
    this.#sinceMs.set(schema, known);
    return known;
  }

  /**
   * Whether the client names a version of the table's schema that is newer than what is known of the table. Returns true
   * once for each version, because it may also belong to another table that had this name before.
   */
  namesNewer(schema: Schema, table: UserTable, schemaId: number | undefined): boolean {
    if (schemaId === undefined || this.#bindings.get(schema)?.has(bindingKey(table, schemaId))) return false;
    return table.schemas.every((one) => one['schema-id']! < schemaId);
  }

  /**
   * Remembers which columns of a table a schema refers to, unless this is already known.
   * @throws GrpcError UNAVAILABLE if the client has named too many versions that the tables don't have
   */
  bind(schema: Schema, table: UserTable, schemaId?: number): Binding {
    const bindings = this.#bindings.get(schema) ?? new Map<string, Binding>();
    this.#bindings.set(schema, bindings);
    const key = bindingKey(table, schemaId);
    let binding = bindings.get(key);
    if (!binding) {
      const meant = table.schemas.find((one) => one['schema-id'] === schemaId);
      if (!meant && schemaId !== undefined && ++this.#unknownVersions > unknownVersionsMax)
        throw new GrpcError(
          Status.UNAVAILABLE,
          `this call has named ${unknownVersionsMax} versions of schemas that its tables don't have: continue in another call`,
        );
      // Later versions belong to another table that had this name before. So the names are looked up in this table.
      const isExpired = !meant && schemaId !== undefined && table.schemas.some((one) => one['schema-id']! > schemaId);
      const { fields } = meant ? icebergToArrowSchema(meant) : table.columns.stored;
      binding = { meant: fieldsByName(fields), isExpired, now: meant ? undefined : { table, schema } };
      bindings.set(key, binding);
    }
    return binding;
  }

  /**
   * Returns the batch with the current names of its columns.
   * @throws MisfitError for a column that was dropped, and for a schema that the table no longer has
   * @param schemaId the table's schema whose names the client uses. Default: the one that it had when the batch's
   * schema arrived
   */
  withCurrentNames(batch: RecordBatch, table: UserTable, schemaId?: number): RecordBatch {
    const binding = this.bind(batch.schema, table, schemaId);
    if (binding.isExpired)
      throw new MisfitError(`it has no schema ${schemaId} any more: write the rows again with the columns of today`);
    if (binding.now?.table !== table) {
      const { fields, metadata } = batch.schema;
      const named = withCurrentNames(fields, binding.meant, table.columns.stored.fields);
      binding.now = { table, schema: named === fields ? batch.schema : new Schema([...named], metadata) };
    }
    const { schema } = binding.now;
    return schema === batch.schema ? batch : recordBatchOf(schema, batch.data.children, batch.numRows);
  }
}

const bindingKey = ({ uuid }: UserTable, schemaId: number | undefined): string => `${uuid}/${schemaId}`;
