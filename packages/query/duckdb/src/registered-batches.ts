import { randomUUID } from 'node:crypto';
import type { RecordBatch } from 'apache-arrow';
import { CExport } from './arrow/c-export.ts';
import { DuckDbError } from './error.ts';
import { library, type Pointer } from './ffi/library.ts';
import { cell, cString } from './ffi/memory.ts';
import { runNow } from './prepared.ts';
import { quoteIdentifier } from './quote.ts';

/** Batches that a connection can read as a table. `release` drops the table and frees their memory. */
export interface Registration {
  release(): void;
}

interface Scan {
  readonly name: string;
  readonly columns: readonly string[];
  /** The addresses of the C schema and the C array. */
  readonly schema: bigint;
  readonly array: bigint;
}

/**
 * Batches as a view of one connection, with a scan for each. DuckDB can read such a scan only once and finds no rows the
 * second time. So each statement gets new scans, and a statement whose plan contains more scans than that is refused.
 */
export class RegisteredBatches {
  readonly name: string;
  readonly #connection: Pointer;
  /** Keeps the memory alive that the scans point at. */
  readonly #exported = new CExport();
  readonly #scans: readonly Scan[];
  readonly #streams: Buffer[] = [];

  constructor(connection: Pointer, name: string, batches: readonly RecordBatch[]) {
    if (batches.length === 0) throw new DuckDbError('Parameter', `${name} needs at least one batch`);
    this.name = name;
    this.#connection = connection;
    // DuckDB makes a view for each scan, which all connections of the database share.
    this.#scans = batches.map((batch) => ({
      name: `signaldb_scan_${randomUUID()}`,
      columns: batch.schema.fields.map((field) => field.name),
      schema: BigInt(this.#exported.rowSchema(batch.schema)),
      array: BigInt(this.#exported.rows(batch)),
    }));
    try {
      this.arm();
      const rows = this.#scans.map(selectOf).join(' UNION ALL BY NAME ');
      runNow(connection, `CREATE OR REPLACE TEMP VIEW ${quoteIdentifier(name)} AS ${rows}`);
    } catch (error) {
      this.free();
      throw error;
    }
  }

  /** Makes the table available to one more statement. */
  arm(): void {
    this.free();
    for (const { name, schema, array } of this.#scans) {
      const stream = cell();
      const state = library().arrow_array_scan(this.#connection, cString(name), schema, array, stream);
      if (state !== 0) throw new DuckDbError('Unsupported', `DuckDB rejected the batches of ${this.name}`);
      this.#streams.push(stream);
    }
  }

  /** @throws DuckDbError `Statement` if a statement with this plan (the JSON of EXPLAIN) would read the table twice */
  check(plan: string): void {
    if (plan.split('"name": "ARROW_SCAN"').length - 1 > this.#scans.length)
      throw new DuckDbError('Statement', `the statement reads ${this.name} more than once`);
  }

  /** Drops the views and frees their memory. */
  drop(): void {
    for (const { name } of [this, ...this.#scans])
      runNow(this.#connection, `DROP VIEW IF EXISTS ${quoteIdentifier(name)}`);
    this.free();
  }

  /** Frees the memory of the views. Nothing may read them afterwards. */
  free(): void {
    for (const stream of this.#streams.splice(0)) library().destroy_arrow_stream(stream);
  }
}

function selectOf({ name, columns }: Scan): string {
  const list = columns.map((column, i) => `"row".c${i} AS ${quoteIdentifier(column)}`);
  return `SELECT ${list.join(', ')} FROM ${quoteIdentifier(name)}`;
}
