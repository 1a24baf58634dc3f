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
  readonly name: string;
  release(): void;
}

interface Scan {
  readonly name: string;
  readonly columns: readonly string[];
  /** The addresses of the C schema and the C array. */
  readonly schema: bigint;
  readonly array: bigint;
}

interface Table {
  readonly name: string;
  /** One scan per batch. `exported` keeps the memory alive that they point at. */
  readonly scans: readonly Scan[];
  readonly exported: CExport;
  streams: Buffer[];
}

/**
 * The registered batches of one connection. DuckDB can read such a scan only once and finds no rows the second time. So
 * each statement gets new scans, and a statement whose plan contains more scans than that is refused.
 */
export class RegisteredBatches {
  readonly #connection: Pointer;
  #table: Table | undefined;

  constructor(connection: Pointer) {
    this.#connection = connection;
  }

  /** The number of scans that make up the registered table, or 0 if there is none. */
  get scans(): number {
    return this.#table?.scans.length ?? 0;
  }

  register(name: string, batches: readonly RecordBatch[]): Registration {
    if (this.#table !== undefined)
      throw new DuckDbError('Busy', `the batches of ${this.#table.name} are already registered on this connection`);
    if (batches.length === 0) throw new DuckDbError('Parameter', `${name} needs at least one batch`);
    const exported = new CExport();
    // DuckDB makes a view for each scan, which all connections of the database share.
    const scans = batches.map((batch) => ({
      name: `signaldb_scan_${randomUUID()}`,
      columns: batch.schema.fields.map((field) => field.name),
      schema: BigInt(exported.rowSchema(batch.schema)),
      array: BigInt(exported.rows(batch)),
    }));
    const table: Table = { name, exported, scans, streams: [] };
    this.#makeScans(table);
    try {
      runNow(this.#connection, viewOf(table));
    } catch (error) {
      dropStreams(table);
      throw error;
    }
    this.#table = table;
    return { name, release: () => this.#release(table) };
  }

  /** Makes the table available to one more statement. */
  arm(): void {
    if (this.#table !== undefined) this.#makeScans(this.#table);
  }

  /** @throws DuckDbError `Statement` if a statement with this plan (the JSON of EXPLAIN) would read the table twice */
  check(plan: string): void {
    const table = this.#table;
    if (table !== undefined && plan.split('"name": "ARROW_SCAN"').length - 1 > table.scans.length) {
      throw new DuckDbError('Statement', `the statement reads ${table.name} more than once`);
    }
  }

  /** Frees the memory of the views. Call it before the connection is closed. */
  close(): void {
    if (this.#table !== undefined) dropStreams(this.#table);
    this.#table = undefined;
  }

  #makeScans(table: Table): void {
    dropStreams(table);
    for (const { name, schema, array } of table.scans) {
      const stream = cell();
      const state = library().arrow_array_scan(this.#connection, cString(name), schema, array, stream);
      if (state !== 0) throw new DuckDbError('Unsupported', `DuckDB rejected the batches of ${table.name}`);
      table.streams.push(stream);
    }
  }

  #release(table: Table): void {
    if (this.#table !== table) return;
    this.#table = undefined;
    for (const view of [table.name, ...table.scans.map((scan) => scan.name)]) {
      runNow(this.#connection, `DROP VIEW IF EXISTS ${quoteIdentifier(view)}`);
    }
    dropStreams(table);
  }
}

function viewOf({ name, scans }: Table): string {
  const parts = scans.map(({ name: scan, columns }) => {
    const list = columns.map((column, i) => `"row".c${i} AS ${quoteIdentifier(column)}`);
    return `SELECT ${list.join(', ')} FROM ${quoteIdentifier(scan)}`;
  });
  return `CREATE OR REPLACE TEMP VIEW ${quoteIdentifier(name)} AS ${parts.join(' UNION ALL BY NAME ')}`;
}

function dropStreams(table: Table): void {
  for (const stream of table.streams) library().destroy_arrow_stream(stream);
  table.streams = [];
}
