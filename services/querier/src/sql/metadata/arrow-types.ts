import { DuckDbError } from '@signaldb/duckdb';
import { Cache } from '@signaldb/runtime/cache';
import { type DataType, Null } from 'apache-arrow';
import type { OwnDatabase } from '../../duckdb/own-database.ts';

/** The kinds of errors that are about a type itself. */
const typeErrors: readonly string[] = ['Binder', 'Parser', 'Unsupported'];

/** How much text of types is remembered. Clients can create types of any length. */
const charsMax = 4 << 20;

/** The Arrow types in which DuckDB returns its own types. DuckDB is asked for each type once. */
export class ArrowTypes {
  readonly #duck: Pick<OwnDatabase, 'describe'>;
  readonly #known = new Cache<DataType>({ bytesMax: charsMax });

  constructor(duck: Pick<OwnDatabase, 'describe'>) {
    this.#duck = duck;
  }

  /**
   * Converts the name of a type to its Arrow type. This is Null for types that no query can
   * return, such as deeply nested ones: a table with such a column must not prevent others from being listed.
   */
  of(duckType: string): Promise<DataType> {
    return this.#known.load(
      duckType,
      () => this.#ask(duckType),
      () => duckType.length,
    );
  }

  async #ask(duckType: string): Promise<DataType> {
    try {
      return (await this.#duck.describe(`SELECT NULL::${duckType}`)).schema.fields[0]!.type;
    } catch (error) {
      if (!(error instanceof DuckDbError) || !typeErrors.includes(error.kind)) throw error;
      return new Null();
    }
  }
}
