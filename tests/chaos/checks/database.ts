import { connectFlight, withCallHeaders } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';

/** A table whose rows are compared with a ledger, and the column or expression of the string that identifies a row. */
export interface CheckedTable {
  readonly name: string;
  readonly idColumn: string;
  /** The condition of the rows that SignalDB itself may add, which no ledger describes. */
  readonly ownRows?: string;
}

/** The clause that leaves out SignalDB's own rows. */
export const whereSent = ({ ownRows }: CheckedTable): string => (ownRows ? `WHERE (${ownRows}) IS NOT TRUE` : '');

export interface RowCount {
  readonly rows: number;
  readonly distinct: number;
}

/** The stored data as users see it. Each call rejects if the database can't answer, or can't answer completely. */
export interface Database {
  /** Only the number of rows, which is the cheapest query that needs everything that was acknowledged. */
  count(table: CheckedTable, timeoutMs?: number): Promise<number>;
  countDistinct(table: CheckedTable): Promise<RowCount>;
  /** How often each id is stored. */
  ids(table: CheckedTable): Promise<Map<string, number>>;
  /** The span ids of a trace, from the Tempo API. */
  trace(traceId: string): Promise<string[]>;
  /** The ids of all traces that begin in a range of seconds since 1970, from the Tempo API's search. */
  search(startSeconds: number, endSeconds: number): Promise<ReadonlySet<string>>;
  close(): Promise<void>;
}

const timeoutMsDefault = 60_000;

/** More traces than the load creates in a few seconds. */
const searchLimit = 10_000;

export interface RouterAddress {
  readonly flightPort: number;
  readonly httpPort: number;
  /** Default 127.0.0.1. */
  readonly host?: string;
  readonly tls?: boolean;
  /** Sent with each request, such as a token. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** Connects to the routers. */
export function openDatabase({
  flightPort,
  httpPort,
  host = '127.0.0.1',
  tls = false,
  headers = {},
}: RouterAddress): Database {
  const flight = withCallHeaders(connectFlight(`${tls ? 'grpc+tls' : 'grpc'}://${host}:${flightPort}`), headers);
  const sql = createFlightSqlClient(flight);
  const firstRow = async (query: string, timeoutMs = timeoutMsDefault): Promise<Record<string, unknown>> => {
    for await (const batch of await sql.query(query, { timeoutMs }))
      if (batch.numRows > 0) return batch.get(0)!.toJSON();
    throw new Error(`no row came for: ${query}`);
  };
  const tempo = async (path: string): Promise<{ response: Response; text: string }> => {
    const url = `${tls ? 'https' : 'http'}://${host}:${httpPort}${path}`;
    const response = await fetch(url, { headers, signal: AbortSignal.timeout(timeoutMsDefault) });
    return { response, text: await response.text() };
  };
  return {
    async count({ name }, timeoutMs) {
      return Number((await firstRow(`SELECT count(*) AS n FROM ${name}`, timeoutMs)).n);
    },
    async countDistinct(table) {
      const { name, idColumn } = table;
      const row = await firstRow(
        `SELECT count(*) AS n, count(DISTINCT ${idColumn}) AS ids FROM ${name} ${whereSent(table)}`,
      );
      return { rows: Number(row.n), distinct: Number(row.ids) };
    },
    async ids(table) {
      const counts = new Map<string, number>();
      const query = `SELECT ${table.idColumn} AS id, count(*) AS n FROM ${table.name} ${whereSent(table)} GROUP BY 1`;
      const rows = await sql.query(query, { timeoutMs: timeoutMsDefault });
      for await (const batch of rows) {
        const [ids, numbers] = [batch.getChild('id')!, batch.getChild('n')!];
        for (let i = 0; i < batch.numRows; i++) counts.set(ids.get(i), Number(numbers.get(i)));
      }
      return counts;
    },
    async trace(traceId) {
      const path = `/api/v2/traces/${traceId}`;
      const { response, text } = await tempo(path);
      if (response.status === 404) return [];
      if (response.status !== 200) throw new Error(`${path} answered ${response.status}: ${text.slice(0, 200)}`);
      return spanIdsOf(JSON.parse(text));
    },
    async search(startSeconds, endSeconds) {
      const path = `/api/search?q=%7B%7D&start=${startSeconds}&end=${endSeconds}&limit=${searchLimit}`;
      const { response, text } = await tempo(path);
      if (response.status !== 200) throw new Error(`a search answered ${response.status}: ${text.slice(0, 200)}`);
      if (response.headers.has('x-signaldb-partial')) throw new Error('a search is partial');
      const { traces = [] } = JSON.parse(text) as { traces?: { traceID: string }[] };
      return new Set(traces.map(({ traceID }) => traceID.padStart(32, '0')));
    },
    close: () => flight.close(),
  };
}

interface TraceAnswer {
  readonly status?: string;
  readonly message?: string;
  readonly trace?: {
    readonly resourceSpans?: readonly {
      readonly scopeSpans?: readonly { readonly spans?: readonly { readonly spanId: string }[] }[];
    }[];
  };
}

function spanIdsOf({ status, message, trace }: TraceAnswer): string[] {
  if (status === 'PARTIAL') throw new Error(`a trace is partial: ${message}`);
  const spans = (trace?.resourceSpans ?? []).flatMap(({ scopeSpans = [] }) => scopeSpans.flatMap((s) => s.spans ?? []));
  return spans.map(({ spanId }) =>
    /^[0-9a-f]{16}$/.test(spanId) ? spanId : Buffer.from(spanId, 'base64').toString('hex'),
  );
}
