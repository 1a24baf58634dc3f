import type { FlightSqlClient } from '@signaldb/flight-sql';
import type { Random } from '../../../bench/shop/random.ts';
import type { Finding } from '../finding.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { Input } from '../input.ts';
import type { ServerPorts } from '../server-messages.ts';
import { type PlainObject, plainRows } from './arrow-values.ts';

/** What a check gets: the input, and access to the database in its current state. */
export interface CheckContext {
  readonly random: Random;
  readonly input: Input;
  /** Rows that were written to the user table. */
  readonly userRows: readonly PlainObject[];
  readonly fleet: Fleet;
  readonly ports: ServerPorts;
  readonly sql: FlightSqlClient;
  /** Whether all rows are in files that the catalog lists. */
  readonly isCommitted: boolean;
  /** The number of random questions for each interface. */
  readonly questions: number;
  report(finding: Finding): void;
}

/** Queries one interface, and reports every wrong answer. */
export type Check = (context: CheckContext) => Promise<void>;

/** The rows of a query as plain objects. */
export async function queryRows(sql: FlightSqlClient, query: string): Promise<PlainObject[]> {
  const rows: PlainObject[] = [];
  for await (const batch of await sql.query(query, { timeoutMs: 60_000 })) rows.push(...plainRows(batch));
  return rows;
}

/** A failed query counts as a difference too. */
export async function orError(ask: () => Promise<string | undefined>): Promise<string | undefined> {
  try {
    return await ask();
  } catch (error) {
    return `rejected: ${(error as Error).message}`;
  }
}
