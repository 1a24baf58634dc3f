// What `signaldb erase` asks the router: which rows a query finds, committed or not.
import type { FlightSqlClient } from '@signaldb/flight-sql';
import { eraseCondition, kindOf } from '@signaldb/writer';

export function eraseQueries(client: FlightSqlClient, table: string, where: string) {
  const from = `FROM "${table.replaceAll('"', '""')}"`;

  async function count(condition: string): Promise<number> {
    let rows = 0;
    for await (const batch of await client.query(`SELECT count(*) AS n ${from} WHERE (${condition}\n)`))
      for (const row of batch) rows += Number(row.n);
    return rows;
  }

  /** The columns are read each time, because new rows may add some. */
  async function condition(): Promise<ReturnType<typeof eraseCondition>> {
    const { fields } = await client.getSchema(`SELECT * ${from}`);
    return eraseCondition(where, new Map(fields.map(({ name, type }) => [name, kindOf(type)])));
  }

  /** Describes each kind of rows that the table has. */
  async function describe<Kind extends { where: string }>(kinds: readonly Kind[], text: (kind: Kind) => string) {
    const sentences: string[] = [];
    for (const kind of kinds) {
      const rows = await count(kind.where);
      if (rows > 0) sentences.push(`${rows} ${text(kind)}`);
    }
    return sentences;
  }
  return {
    /** The number of rows to erase. */
    countRows: async () => count((await condition()).erased),
    /** Throws if the condition names an attribute that no row has, which is probably a typing error. */
    async checkAttributes() {
      for (const attribute of (await condition()).withoutColumn) {
        if ((await count(attribute.where)) === 0)
          throw new Error(
            `No row of ${table} has the attribute ${attribute.name}. Check its name. Nothing was changed.`,
          );
      }
    },
    /** A sentence for each kind of rows that stay, because the condition can't be decided for them. */
    undecidedRows: async () =>
      describe((await condition()).undecided, ({ reason }) => `rows of the table, because ${reason}`),
    /** A sentence for each place in which rows that don't match have the same key and value. */
    similarRows: async () =>
      describe((await condition()).similar, ({ place }) => `other rows have this key and value in ${place}`),
  };
}
