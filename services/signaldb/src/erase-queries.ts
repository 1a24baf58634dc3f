// What `signaldb erase` asks the router: which rows a query finds, committed or not.
import type { FlightSqlClient } from '@signaldb/flight-sql';
import { signalTableOf } from '@signaldb/tables';
import { eraseCondition, kindOf } from '@signaldb/writer';

export interface EraseQueries {
  /** The number of rows to erase. */
  countRows(): Promise<number>;
  /** Throws if the condition names an attribute that no row has, which is probably a typing error. */
  checkAttributes(): Promise<void>;
  /** A sentence for each kind of rows that stay, because the condition can't be decided for them. */
  undecidedRows(): Promise<string[]>;
}

export function eraseQueries(client: FlightSqlClient, table: string, where: string): EraseQueries {
  const from = `FROM "${table.replaceAll('"', '""')}"`;

  async function count(condition: string): Promise<number> {
    let rows = 0;
    for await (const batch of await client.query(`SELECT count(*) AS n ${from} WHERE (${condition}\n)`))
      for (const row of batch) rows += Number(row.n);
    return rows;
  }

  /** The columns are read each time, because new rows may add some. */
  async function condition(): Promise<ReturnType<typeof eraseCondition>> {
    const columns = new Map<string, ReturnType<typeof kindOf>>();
    const signal = signalTableOf(table);
    if (signal) {
      const schema = await client.getSchema(`SELECT * ${from}`);
      for (const { name, type } of schema.fields) columns.set(name, kindOf(type));
    }
    return eraseCondition(where, signal, columns);
  }

  return {
    countRows: async () => count((await condition()).erased),
    async checkAttributes() {
      for (const attribute of (await condition()).withoutColumn) {
        if ((await count(attribute.where)) === 0)
          throw new Error(
            `No row of ${table} has the attribute ${attribute.name}. Check its name. Nothing was changed.`,
          );
      }
    },
    async undecidedRows() {
      const sentences: string[] = [];
      for (const undecided of (await condition()).undecided) {
        const rows = await count(undecided.where);
        if (rows > 0) sentences.push(`${rows} rows of the table, because ${undecided.reason}`);
      }
      return sentences;
    },
  };
}
