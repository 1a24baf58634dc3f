import { DuckDbError } from '@signaldb/duckdb';
import { type DataType, Null } from 'apache-arrow';
import type { DuckPool } from '../../duckdb/duck-pool.ts';

/** The kinds of errors that are about a type itself. */
const typeErrors: readonly string[] = ['Binder', 'Parser', 'Unsupported'];

/** How much text of types is remembered. Clients can create types of any length. */
const charsMax = 4 << 20;

/** The Arrow types in which DuckDB returns its own types. DuckDB is asked for each type once. */
export class ArrowTypes {
  readonly #duck: Pick<DuckPool, 'describe'>;
  #known = new Map<string, DataType>();
  #chars = 0;

  constructor(duck: Pick<DuckPool, 'describe'>) {
    this.#duck = duck;
  }

  /**
   * Returns a function that converts the name of a type to its Arrow type. This is Null for types that no query can
   * return, such as deeply nested ones: a table with such a column must not prevent others from being listed.
   */
  async of(duckTypes: Iterable<string>): Promise<(duckType: string) => DataType> {
    if (this.#chars > charsMax) [this.#known, this.#chars] = [new Map(), 0];
    const known = this.#known;
    const missing = [...new Set(duckTypes)].filter((type) => !known.has(type));
    if (missing.length > 0) await this.#learn(missing, known);
    for (const { length } of missing) this.#chars += length;
    return (type) => known.get(type)!;
  }

  async #learn(types: readonly string[], known: Map<string, DataType>): Promise<void> {
    const columns = types.map((type, i) => `NULL::${type} AS c${i}`);
    try {
      const { fields } = (await this.#duck.describe(`SELECT ${columns.join(', ')}`)).schema;
      types.forEach((type, i) => {
        known.set(type, fields[i]!.type);
      });
    } catch (error) {
      if (!(error instanceof DuckDbError) || !typeErrors.includes(error.kind)) throw error;
      if (types.length === 1) known.set(types[0]!, new Null());
      else for (const type of types) await this.#learn([type], known);
    }
  }
}
